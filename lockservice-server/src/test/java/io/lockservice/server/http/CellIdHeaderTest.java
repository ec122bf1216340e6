package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.ScriptedReplica;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request that names a cell runs only in that cell. */
final class CellIdHeaderTest extends ResourceTest {
    private static final String HEADER = "Lockservice-Cell-Id";

    @Test
    void repliesHaveTheIdOnceItIsKnown() {
        replica.answer(call -> ScriptedReplica.SEEN);
        assertNull(server.get("/v1/cell").header(HEADER));
        replica.knowCell(0xab, true);

        Wire.Response reply = server.get("/v1/cell", HEADER + ": 00000000000000AB", "Origin: http://dashboard.example");

        assertEquals("00000000000000ab", reply.json().getString("id"));
        assertEquals("00000000000000ab", reply.header(HEADER));
        assertEquals("00000000000000ab", server.get("/health/live").header(HEADER));
        assertTrue(String.valueOf(reply.header("Access-Control-Expose-Headers")).contains(HEADER));
    }

    /** The id 0 is that of an empty replica, and 1 that of one with a restored backup. */
    @ParameterizedTest
    @CsvSource({
        "7, true, 00000000000000ab, wrong-cell-id",
        "7, false, 00000000000000ab, wrong-cell-id",
        "0, true, 00000000000000ab, wrong-cell-id",
        "0, false, 00000000000000ab, no-leader",
        "1, false, 0000000000000001, no-leader",
        "7, true, 7, bad-request"
    })
    void aRequestWithAnotherIdDoesNotReachTheReplica(long own, boolean isReady, String named, String code) {
        replica.knowCell(own, isReady);

        Wire.Response reply = server.send("PUT", "/v1/files/ls/paris/a", "x", HEADER + ": " + named);

        assertEquals(code, reply.json().getString("code"));
        assertEquals(0, replica.calls());
    }
}
