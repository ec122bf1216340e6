package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.process.Waiting;
import io.lockservice.server.metrics.Exposed;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cell at its state limit writes, sends, reads and restores its checkpoints with the same heap, whatever the size of its files. */
@Tag("slow")
final class FullStateTest {
    private static final int FILES_IN_A_TRANSACTION = 128;
    private static final int SMALL_BYTES = 1_000;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** G1 would waste most at a third and at half of a region. The last two sizes are the largest for which their heaps get no warning. */
    @ParameterizedTest
    @CsvSource({"256, 1000", "256, 350000", "256, 530000", "256, 5590000", "384, 8388608"})
    void aFullCellIsTransferredBackedUpAndRestored(int heapMib, int bytes, @TempDir Path directory) throws Exception {
        try (CellProcesses cell =
                new CellProcesses(directory, "-Xmx" + heapMib + "m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")) {
            int limit = Math.max(1 << 20, bytes);
            cell.configure("files: {maxContentBytes: " + limit + "}\nhttp: {maxBodyBytes: " + limit + "}");
            cell.configure("journal: {segmentBytes: 16777216}\npaxos: {leaseMs: 5000}");
            String content = "x".repeat(bytes);
            Path offline = directory.resolve("offline");
            cell.startAll();
            cell.awaitAllReady();
            int leader = cell.awaitLeader(0);
            int away = leader % CellProcesses.REPLICAS + 1;
            int third = away % CellProcesses.REPLICAS + 1;
            try {
                int count = fill(cell, leader, content, 0);
                backUp(cell, away);
                cell.kill(away);

                // After more than a segment of writes and two checkpoints, the others have no log for the replica that
                // is away.
                int stays = count / 2;
                for (int i = stays; i < count; i++) {
                    delete(cell, leader, i);
                }
                count = fill(cell, leader, content, stays);
                for (int round = 0; round < 2; round++) {
                    assertEquals(
                            204,
                            send(cell, leader, "DELETE", "/v1/nodes/ls/test/mark" + round, "")
                                    .statusCode());
                    backUp(cell, leader);
                    backUp(cell, third);
                }
                cell.start(away);
                cell.awaitAnswer(away);
                backUp(cell, away);
                assertTrue(metrics(cell, away).value("lockservice_checkpoint_fetched_total") > 0);

                cell.killAll();
                Programs.Result ran =
                        cell.run("backup", "--data", cell.data(away).toString(), "--to", offline.toString());
                assertEquals(0, ran.status(), ran.output());
                Files.move(cell.data(1), directory.resolve("old"));
                cell.members(1);
                assertEquals(0, cell.restore(1, offline));
                cell.start(1);
                cell.awaitAnswer(1);
                assertEquals(
                        content.hashCode(),
                        send(cell, 1, "GET", "/v1/files/ls/test/d" + (count - 1) + "/0", "")
                                .body()
                                .hashCode());
            } finally {
                for (int id : CellProcesses.ALL) {
                    assertFalse(
                            cell.log(id).contains("OutOfMemory") || cell.log(id).contains("may have no room"),
                            cell.log(id));
                }
            }
        }
    }

    /** Fills directories from the number {@code first} on until the state is at its limit. Returns the next number. */
    private int fill(CellProcesses cell, int id, String content, int first) throws Exception {
        if (first == 0) {
            send(cell, id, "PUT", "/v1/files/ls/test/mark0", "");
            send(cell, id, "PUT", "/v1/files/ls/test/mark1", "");
        }
        // The leader may still believe a follower's report of a full heap.
        HttpResponse<String> reply = Waiting.until(
                "the cell has room",
                () -> write(cell, id, "/ls/test/d" + first + "/", content),
                each -> each.statusCode() != 507);
        int next = first;
        while (reply.statusCode() != 507) {
            assertEquals(2, reply.statusCode() / 100, reply.body());
            next++;
            reply = write(cell, id, "/ls/test/d" + next + "/", content);
        }
        Exposed seen = metrics(cell, id);
        assertTrue(
                seen.value("lockservice_state_heap_bytes") > 0.95 * seen.value("lockservice_state_heap_limit_bytes"));
        return next;
    }

    private HttpResponse<String> write(CellProcesses cell, int id, String directory, String content) throws Exception {
        if (content.length() <= SMALL_BYTES) {
            // The transaction does not create its directory.
            HttpResponse<String> first = send(cell, id, "PUT", "/v1/files" + directory + "first?parents=true", "");
            if (first.statusCode() == 507) {
                return first;
            }
        }
        return content.length() > SMALL_BYTES
                ? send(cell, id, "PUT", "/v1/files" + directory + "0?parents=true", content)
                : send(
                        cell,
                        id,
                        "POST",
                        "/v1/txn",
                        IntStream.range(0, FILES_IN_A_TRANSACTION)
                                .mapToObj(i -> "{\"op\":\"write\",\"name\":\"" + directory + i + "\",\"content\":\""
                                        + content + "\"}")
                                .collect(Collectors.joining(",", "{\"then\":[", "]}")));
    }

    private void delete(CellProcesses cell, int id, int number) throws Exception {
        assertEquals(
                204,
                send(cell, id, "DELETE", "/v1/nodes/ls/test/d" + number + "?recursive=true", "")
                        .statusCode());
    }

    private Exposed metrics(CellProcesses cell, int id) throws Exception {
        return new Exposed(send(cell, id, "GET", "/metrics", "").body());
    }

    private void backUp(CellProcesses cell, int id) throws Exception {
        assertEquals(
                200,
                http.send(request(cell, id, "/v1/cell/checkpoint").build(), BodyHandlers.discarding())
                        .statusCode());
    }

    private HttpResponse<String> send(CellProcesses cell, int id, String method, String path, String body)
            throws Exception {
        return http.send(
                request(cell, id, path)
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(CellProcesses cell, int id, String path) {
        return HttpRequest.newBuilder(cell.uri(id, path))
                .timeout(CellProcesses.WITHIN)
                .header("Lockservice-Timeout-Ms", "60000");
    }
}
