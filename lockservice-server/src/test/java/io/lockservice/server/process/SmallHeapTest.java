package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Writes as much as a replica takes, with the least heap that the manual allows. */
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.HOURS) // The work is counted, and each request has its own limit.
final class SmallHeapTest {
    private static final String MIN_HEAP = "-Xmx256m";
    private static final byte[] CONTENT = new byte[250_000];
    private static final Pattern FETCHED = Pattern.compile("(?m)^lockservice_checkpoint_fetched_total\\S* [1-9]");

    @Test
    void aFullReplicaServesAndStartsAgainAndSaysIfItsHeapIsTooSmall(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, MIN_HEAP)) {
            RetryingClient client = startAlone(cell);
            assertEquals(507, writeUntilRefused(client, CONTENT), cell.log(1));
            assertEquals(204, ask(client, "DELETE", 0, new byte[0]));
            assertTrue(cell.log(1).contains("WARNING"), "the operator is told before");
            cell.kill(1);
        }
        try (CellProcesses cell = new CellProcesses(directory, MIN_HEAP)) {
            assertEquals(200, ask(startAlone(cell), "GET", 1, new byte[0]));
            assertFalse(cell.log(1).contains("start this replica with -Xmx"), cell.log(1));
            cell.kill(1);
        }
        try (CellProcesses cell = new CellProcesses(directory, "-Xmx24m")) {
            cell.startAlone(1);
            cell.awaitExit(1);
            assertTrue(cell.log(1).contains("cannot start: the heap of"), cell.log(1));
        }
    }

    /** The heap has no room to encode many of these files as one array. The backup causes a checkpoint, which the next start reads. */
    @Test
    void aReplicaThatIsFullOfLargeFilesWritesAndReadsACheckpoint(@TempDir Path directory) throws Exception {
        try (CellProcesses cell =
                new CellProcesses(directory, MIN_HEAP, "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")) {
            cell.members(1);
            cell.configure("files: {maxContentBytes: 2000000}\nhttp: {maxBodyBytes: 4000000}");
            cell.start(1);
            cell.awaitAnswer(1);
            RetryingClient client = new RetryingClient(cell, 1, () -> {}).patient();
            assertEquals(507, writeUntilRefused(client, new byte[2_000_000]), cell.log(1));
            HttpRequest backup =
                    HttpRequest.newBuilder(cell.uri(1, "/v1/cell/checkpoint")).build();
            assertEquals(
                    200,
                    HttpClient.newHttpClient()
                            .send(backup, BodyHandlers.discarding())
                            .statusCode());
            assertLives(cell, 1);
            restartAndRead(cell, client);
        }
    }

    private static void restartAndRead(CellProcesses cell, RetryingClient client) throws Exception {
        cell.kill(1);
        cell.start(1);
        cell.awaitAnswer(1);
        assertEquals(200, ask(client, "GET", 1, new byte[0]));
        assertFalse(cell.log(1).contains("damaged"), cell.log(1));
    }

    @Test
    void eachKindOfDataFillsAReplicaThatThenRecovers(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, MIN_HEAP, "-XX:+ExitOnOutOfMemoryError")) {
            startAlone(cell);
            CarelessClients clients = new CarelessClients(cell, 1);
            clients.metadata();
            clients.transactions();
            clients.services();
            clients.longNames();
            clients.deafWatchers();
            assertLives(cell, 1);
        }
    }

    @Test
    void aFullCellSurvivesAllCarelessClientsAtOnceWhileAMemberCatchesUp(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, MIN_HEAP, "-XX:+ExitOnOutOfMemoryError")) {
            // So the others soon delete the log that the dead member lacks.
            cell.configure("checkpoint: {logBytes: 33554432, logPercent: 0}");
            cell.configure("journal: {segmentBytes: 16777216}");
            cell.startAll();
            cell.awaitAllCaughtUp();
            int leader = cell.awaitLeader(0);
            int away = leader % CellProcesses.REPLICAS + 1;
            int follower = away % CellProcesses.REPLICAS + 1;
            CarelessClients clients = new CarelessClients(cell, follower);
            try {
                clients.fill();
                cell.awaitAllCaughtUp();
                cell.kill(away);
                List<Path> oldLog = List.of(newestSegment(cell, leader), newestSegment(cell, follower));
                clients.allAtOnce(leader, follower);
                for (int round = 0; oldLog.stream().anyMatch(Files::exists); round++) {
                    assertTrue(round < 100, "the old log stays: " + cell.log(leader) + cell.log(follower));
                    clients.replaceFiles();
                }
                comeBack(cell, away, clients);

                cell.kill(away);
                Files.move(cell.data(away), directory.resolve("lost"));
                comeBack(cell, away, clients);
                clients.recover();
            } finally {
                for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                    assertFalse(cell.log(id).contains("OutOf"), cell.log(id));
                }
            }
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                assertLives(cell, id);
            }
        }
    }

    private static Path newestSegment(CellProcesses cell, int id) throws IOException {
        try (Stream<Path> files = Files.list(cell.data(id).resolve("journal"))) {
            return files.filter(file -> file.getFileName().toString().matches("segment-.*\\.journal"))
                    .max(Path::compareTo)
                    .orElseThrow();
        }
    }

    private static void comeBack(CellProcesses cell, int id, CarelessClients clients) throws Exception {
        cell.start(id);
        cell.awaitAnswer(id);
        clients.allAtOnce(id, cell.awaitLeader(id));
        cell.awaitAllCaughtUp();
        assertLives(cell, id);
        String metrics = new RetryingClient(cell, id, () -> {})
                .patient()
                .ask("GET", "/metrics", null, new byte[0])
                .text();
        assertTrue(FETCHED.matcher(metrics).find(), "no checkpoint was fetched: " + cell.log(id));
    }

    private static void assertLives(CellProcesses cell, int id) throws IOException {
        assertTrue(cell.process(id).isAlive() && !cell.log(id).contains("OutOf"), cell.log(id));
    }

    private static RetryingClient startAlone(CellProcesses cell) throws Exception {
        cell.startAlone(1);
        cell.awaitAnswer(1);
        return new RetryingClient(cell, 1, () -> {}).patient();
    }

    /** Creates files, and returns the status of the first refusal. */
    private static int writeUntilRefused(RetryingClient client, byte[] content) throws Exception {
        int status = 201;
        for (int file = 0; status == 201; file++) {
            status = ask(client, "PUT", file, content);
        }
        return status;
    }

    private static int ask(RetryingClient client, String method, int file, byte[] content) throws Exception {
        String path = (method.equals("DELETE") ? "/v1/nodes" : "/v1/files") + "/ls/test/f" + file;
        return client.ask(method, path, null, content).status();
    }
}
