package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.config.CellConfig;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether damaged data is replaced depends on the members of the cell, not on the configuration file. */
@Tag("slow")
final class MembersOnDiskTest {
    private static final String SOON = "paxos: {leaseMs: 200, heartbeatMs: 50}\n";

    @TempDir
    private Path directory;

    @Test
    void theOnlyVoterKeepsDamagedDataEvenIfItsConfigurationListsThree() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            assertEquals(201, cell.send(1, "PUT", "/v1/files/ls/test/f", "kept").statusCode());
            int last = cell.replica(1).status().leader();
            for (int id = 1; id <= 3; id++) {
                if (id != last) {
                    remove(cell, last, id);
                }
            }
            cell.stop(1, 2, 3);
            damageJournal(cell.data(last));
            String refusal = String.valueOf(assertThrows(ExecutionException.class, () -> cell.start(last))
                    .getMessage());
            assertTrue(refusal.contains("Journal damaged"), refusal);
            assertFalse(Files.exists(cell.data(last).resolve("set-aside-1")));
        }
    }

    @Test
    void oneOfThreeReplacesDamagedDataEvenIfItsConfigurationListsOnlyItself() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            CellConfig alone =
                    CellConfig.of("test", List.of(cell.config().replicas().get(0)));
            cell.start(alone, 1, false);
            cell.awaitReady(1);
            assertEquals(201, cell.send(1, "PUT", "/v1/files/ls/test/f", "kept").statusCode());
            for (int id = 2; id <= 3; id++) {
                cell.start(cell.config(), id, true);
                CellConfig.Member added = cell.config().member(id).orElseThrow();
                String body = "{\"id\":%d,\"host\":\"127.0.0.1\",\"bus\":%d,\"http\":%d}"
                        .formatted(id, added.bus(), added.http());
                HttpResponse<String> answer = cell.send(1, "POST", "/v1/cell/replicas", body);
                assertEquals(202, answer.statusCode(), answer.body());
                awaitVoters(cell, id);
            }
            cell.stop(1);
            damageJournal(cell.data(1));
            cell.start(alone, 1, false);
            cell.awaitReady(1);
            assertTrue(Files.exists(cell.data(1).resolve("set-aside-1")));
            assertEquals(
                    "kept",
                    cell.send(1, "GET", "/v1/files/ls/test/f?consistency=stale", "")
                            .body());
        }
    }

    /** The file with the members also says whose data it is. */
    @Test
    void theOnlyReplicaKeepsItsDataIfItsIdentityFileIsDamaged() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, SOON)) {
            cell.start(1);
            cell.awaitReady(1);
            assertEquals(201, cell.send(1, "PUT", "/v1/files/ls/test/f", "kept").statusCode());
            cell.stop(1);
            Files.writeString(cell.data(1).resolve("identity"), "damaged");
            cell.start(1);
            cell.awaitReady(1);
            assertEquals("kept", cell.send(1, "GET", "/v1/files/ls/test/f", "").body());
            assertEquals(200, cell.send(1, "PUT", "/v1/files/ls/test/f", "on").statusCode());
            assertFalse(Files.exists(cell.data(1).resolve("set-aside-1")));
        }
    }

    /** Otherwise a new disk in replica 1 and damaged data in the others would give an empty cell. */
    @Test
    void aReplicaWithoutItsOldDataDoesNotFoundACell() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            cell.stop(1, 2, 3);
            damageJournal(cell.data(2));
            cell.start(2);
            assertEquals(
                    "this replica does not know the members of its cell yet; it learns them from any member",
                    cell.replica(2).status().notReadyReason());
        }
    }

    /** Retries while another change of the members is in progress. */
    private static void remove(LocalCell cell, int by, int id) throws Exception {
        int status = Waiting.until(
                "the leader decides",
                () -> cell.send(by, "DELETE", "/v1/cell/replicas/" + id, "").statusCode(),
                each -> each != 409);
        assertEquals(202, status);
    }

    private static void awaitVoters(LocalCell cell, int count) {
        Waiting.until(
                count + " vote",
                () -> cell.replica(1).status().cell().replicas().stream()
                                .filter(each -> !each.role().equals("learner"))
                                .count()
                        == count);
    }

    /** Changes a byte in the first of several batches. */
    private static void damageJournal(Path data) throws IOException {
        Path segment = data.resolve("journal/segment-0000000000000001.journal");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[4096 + 30] ^= 1;
        Files.write(segment, bytes);
    }
}
