package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes as much as a replica takes. */
@Tag("long")
final class SmallHeapTest {
    private static final Duration WITHIN = Duration.ofSeconds(60);
    private static final byte[] CONTENT = new byte[250_000];

    @Test
    void aFullReplicaServesAndStartsAgainAndSaysIfItsHeapIsTooSmall(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-Xmx128m")) {
            RetryingClient client = startAlone(cell);
            int files = 0;
            int status = 201;
            while (status == 201) {
                status = ask(client, "PUT", files++, CONTENT);
            }
            assertEquals(507, status, cell.log(1));
            assertEquals(204, ask(client, "DELETE", 0, new byte[0]));
            assertTrue(cell.log(1).contains("WARNING"), "the operator is told before");
            cell.kill(1);
        }
        try (CellProcesses cell = new CellProcesses(directory, "-Xmx128m")) {
            assertEquals(200, ask(startAlone(cell), "GET", 1, new byte[0]));
            cell.kill(1);
        }
        try (CellProcesses cell = new CellProcesses(directory, "-Xmx24m")) {
            cell.startAlone(1);
            assertTrue(cell.process(1).waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS));
            assertTrue(cell.log(1).contains("cannot start: the heap of"), cell.log(1));
        }
    }

    @ParameterizedTest(name = "{0} replicas")
    @ValueSource(ints = {1, CellProcesses.REPLICAS})
    void noCarelessClientEndsAReplica(int replicas, @TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-Xmx128m", "-XX:+ExitOnOutOfMemoryError")) {
            int asked = 1;
            if (replicas == 1) {
                startAlone(cell);
            } else {
                cell.startAll();
                cell.awaitAllCaughtUp();
                asked = cell.awaitLeader(0) % replicas + 1;
            }
            CarelessClients clients = new CarelessClients(cell, asked);
            clients.largeFiles();
            clients.metadata();
            clients.transactions();
            clients.services();
            clients.slowReaders();
            if (replicas == 1) {
                // These take long, and every replica does the same for them.
                clients.longNames();
                clients.deafWatchers();
            }
            for (int id = 1; id <= replicas; id++) {
                assertTrue(cell.process(id).isAlive() && !cell.log(id).contains("OutOf"), cell.log(id));
            }
        }
    }

    private static RetryingClient startAlone(CellProcesses cell) throws Exception {
        cell.startAlone(1);
        cell.awaitAnswer(1);
        return new RetryingClient(cell, 1, () -> {});
    }

    private static int ask(RetryingClient client, String method, int file, byte[] content) throws Exception {
        String path = (method.equals("DELETE") ? "/v1/nodes" : "/v1/files") + "/ls/test/f" + file;
        return client.ask(method, path, null, content).status();
    }
}
