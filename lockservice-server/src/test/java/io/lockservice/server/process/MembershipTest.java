package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes replicas and moves the leader while the cell serves. */
@Tag("long")
final class MembershipTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void fromThreeToFiveAndBackWhileServing(
            @TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, CellProcesses.WITHOUT_SOCKET_LOOPS)) {
            cell.startAll();
            cell.awaitLeader(0);
            cell.awaitAllCaughtUp();
            Workload workload = new Workload(cell);
            workload.start();
            workload.awaitMore(200);
            for (int id : new int[] {4, 5}) {
                cell.join(id);
                assertEquals(202, add(cell, id));
                awaitRoles(cell, id);
                assertEquals(202, add(cell, id), "a repeat changes nothing");
            }
            workload.awaitMore(200);
            cell.kill(1);
            cell.kill(2);
            workload.awaitMore(200);
            cell.start(1);
            assertEquals(202, remove(cell, 1));
            cell.awaitExit(1);
            assertTrue(cell.log(1).contains("this replica was removed from the cell"), cell.log(1));
            assertEquals(0, cell.process(1).exitValue());
            assertEquals(202, remove(cell, 2));
            awaitRoles(cell, 3);
            workload.awaitMore(200);
            int leader = cell.awaitLeader(0);
            int next = leader == 5 ? 4 : 5;
            // If the chosen replica is half a second late, another one takes over.
            Waiting.until("replica " + next + " leads", () -> {
                send(cell, "POST", "/v1/cell/leader", "{\"replica\":" + next + "}");
                return cell.awaitLeader(0) == next;
            });
            workload.awaitMore(200);
            workload.finish();
        }
    }

    /** A new replica learns the log before it votes, so adding one does not cost the cell its quorum. */
    @Test
    void fromOneToThreeWhileServing(@TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAlone(3);
            cell.awaitLeader(0);
            Workload workload = new Workload(cell);
            workload.start();
            workload.awaitMore(100);
            for (int id : new int[] {1, 2}) {
                cell.join(id);
                assertEquals(202, add(cell, id));
            }
            awaitRoles(cell, 3);
            workload.awaitMore(100);
            cell.kill(3);
            cell.awaitLeader(3);
            workload.awaitMore(100);
            workload.finish();
        }
    }

    private int add(CellProcesses cell, int id) throws Exception {
        return send(
                cell,
                "POST",
                "/v1/cell/replicas",
                "{\"id\":" + id + ",\"host\":\"127.0.0.1\",\"bus\":" + cell.busPort(id) + ",\"http\":"
                        + cell.uri(id, "").getPort() + "}");
    }

    private int remove(CellProcesses cell, int id) throws Exception {
        return send(cell, "DELETE", "/v1/cell/replicas/" + id, "");
    }

    private int send(CellProcesses cell, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(cell.uri(3, path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(CellProcesses.WITHIN)
                .build();
        // The last change is complete a moment after it is visible, once a majority knows of it.
        // While the second of two voters is still slow from its start, the cell may have no leader.
        HttpResponse<String> answer = Waiting.until(
                "the leader decides",
                () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                each -> !each.body().contains("change-in-progress") && each.statusCode() != 503);
        assertEquals(202, answer.statusCode(), answer.body());
        return answer.statusCode();
    }

    /** Waits until the cell has the given number of voters and no other replicas. */
    private static void awaitRoles(CellProcesses cell, int voters) throws InterruptedException {
        cell.awaitCell(each -> {
            Map<String, Integer> roles = new TreeMap<>();
            for (JsonNode replica : each.get("replicas")) {
                roles.merge(replica.get("role").asText(), 1, Integer::sum);
            }
            return roles.equals(Map.of("leader", 1, "follower", voters - 1));
        });
    }
}
