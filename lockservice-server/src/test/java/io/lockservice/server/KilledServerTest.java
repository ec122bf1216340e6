package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DivergenceMarker;
import io.lockservice.server.storage.files.DurableFiles;
import io.lockservice.server.storage.files.Remains;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code KilledStartTest} shows for the decisions of a start holds for whole replicas, with all that they write. */
@Tag("long")
final class KilledServerTest {
    private static final String FILE = "/v1/files/ls/test/f";
    private static final String SOON = "paxos: {leaseMs: 200}\n";

    @TempDir
    private Path directory;

    @Test
    void aFirstStartUntilTheCellIsFounded() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, SOON)) {
            for (Remains.Copy left : steps(cell, () -> DataFile.MEMBERS.isIn(cell.data(1)))) {
                startFrom(cell, left);
                cell.awaitReady(1);
                assertEquals(201, cell.send(1, "PUT", FILE, "x").statusCode(), left.step());
                kill(cell);
            }
        }
    }

    @Test
    void aStartThatSetsDataAside() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, SOON)) {
            cell.start(1);
            kill(cell);
            Files.writeString(cell.data(1).resolve("journal/segment-0000000000000001.journal"), "damaged");
            for (Remains.Copy left : steps(cell, () -> true)) {
                startFrom(cell, left);
                assertTrue(DataFile.JOURNAL.isIn(cell.data(1).resolve("set-aside-1")), left.step());
                kill(cell);
            }
        }
    }

    @Test
    void aStartThatComputesItsStateAgain() throws Exception {
        try (LocalCell cell = new LocalCell(directory, 1, SOON)) {
            cell.start(1);
            cell.awaitReady(1);
            assertEquals(201, cell.send(1, "PUT", FILE, "kept").statusCode());
            long slot = cell.replica(1).status().appliedSlot();
            assertEquals(200, cell.send(1, "GET", "/v1/cell/checkpoint", "").statusCode());
            cell.stop(1);
            new DivergenceMarker(slot - 1, "a test").write(cell.data(1));
            for (Remains.Copy left : steps(cell, () -> !DataFile.DIFFERS.isIn(cell.data(1)))) {
                startFrom(cell, left);
                assertEquals("kept", cell.send(1, "GET", FILE, "").body(), left.step());
                Waiting.until("the state is right after " + left.step(), () -> !DataFile.DIFFERS.isIn(cell.data(1)));
                kill(cell);
            }
        }
    }

    private static List<Remains.Copy> steps(LocalCell cell, Callable<Boolean> isDone) throws Exception {
        Remains remains = new Remains(cell.data(1));
        ReplicaServer server =
                BlockingFutures.on(ReplicaServer.start(cell.config(), 1, remains.observed(), failure -> {}));
        try {
            Waiting.until("the start is over", isDone);
            List<Remains.Copy> steps = remains.end();
            assertFalse(steps.isEmpty());
            return steps;
        } finally {
            BlockingFutures.on(server.kill());
        }
    }

    private static void startFrom(LocalCell cell, Remains.Copy left) throws IOException {
        DurableFiles.deleteAll(cell.data(1));
        Files.move(left.directory(), cell.data(1));
        assertDoesNotThrow(() -> cell.start(1), left.step());
    }

    private static void kill(LocalCell cell) throws Exception {
        BlockingFutures.on(cell.replica(1).kill());
    }
}
