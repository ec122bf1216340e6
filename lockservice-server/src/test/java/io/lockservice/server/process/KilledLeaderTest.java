package io.lockservice.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the process of a leader once. {@code KillRoundsTest} kills more, and under load. */
@Tag("quick")
final class KilledLeaderTest {
    private static final String LOCK = "/v1/locks/ls/local/job";
    private static final String FILE = "/v1/files/ls/local/result";
    private static final byte[] NO_BODY = {};

    @Test
    void aHeldLockItsTokenAndAnAcknowledgedWriteSurvive(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            cell.awaitAllReady();
            RetryingClient client = new RetryingClient(cell, 1, () -> {}).patient();
            String holder = openSession(client);
            long token = acquire(client, holder);
            assertEquals(
                    201, client.ask("PUT", FILE, null, "kept".getBytes(UTF_8)).status());

            int leader = cell.awaitLeader(0);
            cell.kill(leader);
            cell.awaitLeader(leader);

            assertEquals("200 kept", client.ask("GET", FILE, null, NO_BODY).text());
            String rival = openSession(client);
            assertEquals(409, client.ask("PUT", LOCK, rival, NO_BODY).status());
            assertEquals(token, acquire(client, holder));
            assertEquals(200, client.ask("DELETE", LOCK, holder, NO_BODY).status());
            assertTrue(acquire(client, rival) > token, "the next token is higher");
        }
    }

    private static String openSession(RetryingClient client) throws Exception {
        byte[] lease = "{\"leaseMs\":600000}".getBytes(UTF_8);
        return client.ask("POST", "/v1/sessions", null, lease)
                .json()
                .get("session")
                .asText();
    }

    /** Returns the token of the grant. */
    private static long acquire(RetryingClient client, String session) throws Exception {
        RetryingClient.Answer grant = client.ask("PUT", LOCK, session, NO_BODY);
        assertEquals(200, grant.status(), grant::text);
        return grant.json().get("token").asLong();
    }
}
