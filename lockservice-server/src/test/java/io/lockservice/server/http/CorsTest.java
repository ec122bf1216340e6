package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The headers that browsers need before they let a page read the reply of another origin. */
final class CorsTest extends ResourceTest {
    private static final String DASHBOARD = "Origin: http://dashboard.example";
    private static final String ALLOWED = "Access-Control-Allow-Origin";

    @ParameterizedTest
    @ValueSource(strings = {"/v1/cell/x", "/health/live", "/metrics", "/v1/nothing", "/problems/lock-held"})
    void anAllowedPageReadsAnswersAndProblems(String target) {
        Wire.Response response = server.get(target, DASHBOARD);
        assertEquals("http://dashboard.example", response.header(ALLOWED));
        assertTrue(String.valueOf(response.header("Vary")).contains("Origin"), String.valueOf(response.headers()));
        assertTrue(
                String.valueOf(response.header("Access-Control-Expose-Headers")).contains("Lockservice-Revision"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Origin: https://dashboard.example",
                "Origin: null",
                "Origin: http://dashboard.example.org",
                "X: y"
            })
    void anotherPageReadsNothing(String header) {
        Wire.Response response = server.get("/health/live", header);
        assertEquals(200, response.status());
        assertNull(response.header(ALLOWED));
        assertEquals("Origin", response.header("Vary"));
    }

    @Test
    void aPreflightAllowsReadsOnly() {
        Wire.Response response = server.send(
                "OPTIONS",
                "/v1/files/ls/local/a",
                "",
                DASHBOARD,
                "Access-Control-Request-Method: PUT",
                "Access-Control-Request-Headers: authorization,lockservice-session");
        assertEquals(204, response.status());
        assertEquals("GET, HEAD", response.header("Access-Control-Allow-Methods"));
        assertEquals("authorization,lockservice-session", response.header("Access-Control-Allow-Headers"));
    }

    /** Browsers send these requests for any page without a preflight. */
    @ParameterizedTest
    @ValueSource(strings = {"/v1/sessions", "/v1/txn", "/v1/cell/leader"})
    void aPageOfAnotherOriginWritesNothing(String target) {
        for (String origin : new String[] {DASHBOARD, "Origin: null", "Origin: http://host.example"}) {
            assertEquals(403, server.send("POST", target, "", origin).status(), origin);
        }
        assertEquals(0, replica.calls());
    }

    @Test
    void aPageOfTheReplicaItselfWrites() {
        server.send("POST", "/v1/cell/leader", "", "Origin: http://localhost");
        assertEquals(1, replica.calls());
    }
}
