package io.lockservice.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real replica trusts two issuers with equal subjects. It finds one by discovery, and the other in the way of the Helm chart. */
@Tag("long")
final class TwoIssuersTest {
    private static final String FILES = "/v1/files/ls/test/";

    @TempDir
    Path directory = Path.of("");

    private IssuerServer login;
    private IssuerServer cluster;
    private LocalCell cell;

    @BeforeEach
    void start() throws Exception {
        login = new IssuerServer(directory.resolve("login"));
        cluster = new IssuerServer(directory.resolve("cluster"));
        Files.writeString(directory.resolve("own.token"), cluster.token("replica"));
        LocalCell.writeTokens(directory, "operator");
        cell = new LocalCell(directory, 1, settings("keys"));
        cell.checkWith(LocalCell.tokenOf("operator"));
        cell.started();
    }

    private String settings(String pathOfKeys) {
        return """
                security:
                  tokens: tokens.txt
                  operators: [operator, 'login:root']
                  jwt:
                    - {prefix: 'login:', audience: cell, issuer: '%s', authority: '%s'}
                    - {prefix: 'k8s:', audience: cell, keys: '%s', authority: '%s', tokenFile: own.token}
                """.formatted(login.name(), login.authority, cluster.name() + pathOfKeys, cluster.authority);
    }

    @AfterEach
    void stop() {
        login.close();
        cluster.close();
        cell.close();
    }

    @Test
    void eachClientKeepsExactlyItsRightsThroughANewKeyAndARestartInAnOutage() throws Exception {
        String root = login.token("root");
        for (String name : List.of("login", "k8s")) {
            expect(201, root, "PUT", FILES + "acl/" + name + "?parents=true", name + ":app\n");
            expect(201, root, "PUT", FILES + name, "");
            expect(
                    200,
                    root,
                    "PUT",
                    "/v1/acls/ls/test/" + name,
                    JsonObject.of("write", name).encode());
        }
        checkRights();

        login.changeKey();
        checkRights();
        whoami(401, root);
        whoami(401, cluster.token(login.name(), "app", 3_600));

        cluster.stop();
        cell.stop(1);
        cell.started();
        checkRights();
        whoami(401, root);

        // The replica cannot tell a new key from a forged one now.
        cluster.changeKey();
        whoami(503, cluster.token("app"));
        whoami(401, cluster.token(cluster.name(), "app", -3_600));
        assertTrue(expect(200, login.token("root"), "GET", "/metrics", "")
                .lines()
                .anyMatch(line -> line.matches("lockservice_jwt_failing_issuers.* 1(.0)?")));
    }

    private void checkRights() throws JOSEException {
        expect(200, login.token("app"), "PUT", FILES + "login", "a");
        expect(403, login.token("app"), "PUT", FILES + "k8s", "a");
        expect(200, cluster.token("app"), "PUT", FILES + "k8s", "a");
        for (String subject : List.of("app", "login:app", "operator", "root", "login:root")) {
            expect(403, cluster.token(subject), "PUT", FILES + "login", "a");
        }
    }

    @Test
    void aClusterMayChangeItsNameButStoredKeysEndWithTheirAddress() throws Exception {
        String renamed = cluster.token("renamed", "app", 3_600);
        whoami(401, renamed);
        Files.writeString(directory.resolve("own.token"), renamed);
        cell.reload(1);
        whoami(200, renamed);
        whoami(200, cluster.token("app"));
        Waiting.until("a fetch with the new token", () -> cluster.fetches.contains("Bearer " + renamed));

        cell.stop(1);
        cell.configure(settings("elsewhere"));
        cell.started();
        whoami(503, renamed);
    }

    private void whoami(int status, String token) {
        expect(status, token, "GET", "/v1/whoami", "");
    }

    private String expect(int status, String token, String method, String path, String body) {
        HttpResponse<String> response = cell.send(1, method, path, body, "Authorization", "Bearer " + token);
        assertEquals(status, response.statusCode(), response.body());
        return response.body();
    }
}
