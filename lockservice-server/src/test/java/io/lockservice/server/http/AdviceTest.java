package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.reference.ReferencePage;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Makes common mistakes, and then does what the error advises. */
final class AdviceTest {
    private static final String INSTANCE = "{'address':'10.0.0.1','port':80,'leaseMs':600000}";

    private static LocalCell cell;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        cell = new LocalCell(data, 1, "").started();
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    private static Wire.Response send(String method, String path, String body, String... headers) throws IOException {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        try (Wire wire = new Wire(URI.create(cell.replica(1).url()).getPort())) {
            return wire.send(Wire.request(method, path, json, headers)).read(true);
        }
    }

    private static JsonObject succeed(String method, String path, String body, String... headers) throws IOException {
        Wire.Response response = send(method, path, body, headers);
        assertEquals(2, response.status() / 100, response.text());
        return response.status() == 204 ? new JsonObject() : response.json();
    }

    /** Returns the part of the error's detail that {@code regex} captures. */
    private static String advice(Wire.Response error, String regex) {
        List<String> found = ReferencePage.findAll(regex, error.json().getString("detail", ""));
        assertEquals(1, found.size(), error.text());
        return found.get(0);
    }

    /** Sends the request that an error with the status 405 names. */
    private static void followRoute(Wire.Response error, String body) throws IOException {
        String path = advice(error, "use \\w+ (/\\S+)").replace("INSTANCE_ID", "a");
        succeed(advice(error, "use (\\w+) /"), path, body);
    }

    @Test
    void aLockIsReleasedWithoutItsSession() throws IOException {
        String lock = "/v1/locks/ls/local/released";
        JsonObject grant = succeed("PUT", lock, "{'leaseMs':600000}");
        succeed("DELETE", grant.getString(advice(send("DELETE", lock, ""), "in the field (\\w+)")), "");

        String session = succeed("PUT", lock, "{'leaseMs':600000}").getString("session");
        succeed("DELETE", lock, "", advice(send("DELETE", lock, ""), "in the header (\\S+)") + ": " + session);
    }

    @Test
    void aLockIsRequestedWithoutALease() throws IOException {
        String lock = "/v1/locks/ls/local/leased";
        succeed("PUT", lock, "{'" + advice(send("PUT", lock, "{}"), "send (\\w+) in the body") + "':600000}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PUT  | /v1/locks/ls/local/lock                 | {}
            PUT  | /v1/files/ls/local/file?ephemeral=true  | {}
            PUT  | /v1/nodes/ls/local/node                 | {'ephemeral':true}
            PUT  | /v1/services/shop/a                     | {'address':'10.0.0.1','port':80}
            """)
    void aRequestLacksItsSession(String method, String path, String body) throws IOException {
        Wire.Response error = send(method, path, body);
        String session = succeed("POST", advice(error, "POST (/\\S+)"), "{}").getString("session");
        succeed(method, path, body, advice(error, "in the header ([\\w-]+)") + ": " + session);
    }

    @Test
    void anInstanceLacksItsId() throws IOException {
        followRoute(send("PUT", "/v1/services/web", INSTANCE), INSTANCE);
        followRoute(send("DELETE", "/v1/services/web", ""), "");
    }

    @Test
    void aFileIsDeletedAtTheRouteOfItsContent() throws IOException {
        succeed("PUT", "/v1/files/ls/local/deleted", "{}");
        followRoute(send("DELETE", "/v1/files/ls/local/deleted", ""), "");
    }
}
