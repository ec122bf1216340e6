package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.tls.ReplicaTls;
import io.lockservice.server.tls.TestAuthority;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cell with certificates. */
@Timeout(120)
@Tag("slow")
class SecuredCellTest {
    private static final String BUS_ONLY = """
            security: {mode: open}
            tls: {certificate: 'replica-{id}.pem', key: 'replica-{id}.key', authority: authority.pem, http: false}
            """;
    private static final String HTTPS = BUS_ONLY.replace("false", "true");
    private static final String FILE = "/v1/files/ls/test/color";

    private final TestAuthority authority = new TestAuthority("authority");

    @Test
    void threeReplicasServeHttps(@TempDir Path directory) throws Exception {
        authority.replicas(directory, true, 1, 2, 3);
        try (LocalCell cell = new LocalCell(directory, 3, HTTPS)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            assertTrue(cell.replica(1).url().startsWith("https://"));
            assertEquals(201, send(cell, 1, "PUT", FILE, "green").statusCode());
            assertEquals("green", send(cell, 2, "GET", FILE, "").body());
            // Files are sent in another way than the other replies.
            HttpResponse<String> backup = send(cell, 3, "GET", "/v1/cell/checkpoint", "");
            assertEquals(200, backup.statusCode());
            assertTrue(backup.body().contains("green"));
        }
    }

    /** As the manual describes it. The replicas already have certificates with their names. */
    @Test
    void aCellIsSwitchedToHttpsWhileItServes(@TempDir Path directory) throws Exception {
        authority.replicas(directory, false, 1, 2, 3);
        try (LocalCell cell = new LocalCell(directory, 3, BUS_ONLY)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            cell.configure(HTTPS);
            for (int id = 1; id <= 3; id++) {
                cell.stop(id);
                cell.start(id);
                cell.awaitReady(id);
                assertEquals(
                        id == 1 ? 201 : 200,
                        send(cell, id, "PUT", FILE, "step " + id).statusCode());
                assertEquals(
                        "step " + id, send(cell, id % 3 + 1, "GET", FILE, "").body());
            }
        }
    }

    /** Even all certificates at once, those of a new authority included. */
    @Test
    void renewedCertificatesNeedNoRestart(@TempDir Path directory) throws Exception {
        TestAuthority next = new TestAuthority("authority");
        authority.replicas(directory, true, 1, 2, 3);
        try (LocalCell cell = new LocalCell(directory, 3, HTTPS);
                LogLines log = new LogLines(ReplicaTls.class.getName())) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            next.replicas(directory, true, 1, 2, 3);
            Waiting.until(
                    "all have new certificates",
                    () -> log.containing("new connections use the new certificates")
                                    .size()
                            == 3);
            assertEquals(201, send(next, cell, 1, "PUT", FILE, "green").statusCode());
            // The others accept a new connection with the new certificate.
            cell.stop(3);
            cell.start(3);
            cell.awaitReady(3);
            assertEquals("green", send(next, cell, 3, "GET", FILE, "").body());
        }
    }

    private HttpResponse<String> send(LocalCell cell, int id, String method, String path, String body)
            throws Exception {
        return send(authority, cell, id, method, path, body);
    }

    private static HttpResponse<String> send(
            TestAuthority trusted, LocalCell cell, int id, String method, String path, String body) throws Exception {
        HttpClient client =
                HttpClient.newBuilder().sslContext(trusted.trustedBy(null)).build();
        HttpRequest request = HttpRequest.newBuilder(URI.create(cell.replica(id).url() + path))
                .timeout(Duration.ofSeconds(30))
                .method(method, BodyPublishers.ofString(body))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }
}
