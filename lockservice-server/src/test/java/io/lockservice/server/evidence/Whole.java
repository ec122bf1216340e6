package io.lockservice.server.evidence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Waits until a cell has recovered, and compares the replicas. */
final class Whole {
    private static final Duration WITHIN = Duration.ofMinutes(3);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

    private Whole() {}

    /** Waits until every replica votes, is reachable and has nearly all of the log. */
    static void await(CellProcesses cell) throws InterruptedException {
        cell.awaitCell(CellProcesses::allCaughtUp, WITHIN);
    }

    /** Whether {@code replica} is ready, votes, and has nearly all of the log. */
    static boolean hasVote(CellProcesses cell, int replica) throws InterruptedException {
        HttpResponse<byte[]> ready = get(cell, replica, "/health/ready");
        JsonNode seen = ready == null || ready.statusCode() != 200 ? null : cell.cell(replica);
        if (seen == null) {
            return false;
        }
        for (JsonNode each : seen.get("replicas")) {
            if (each.get("id").asInt() == replica) {
                String role = each.get("role").asText();
                return role.equals("leader")
                        || (role.equals("follower") && each.get("reachable").asBoolean() && CellProcesses.isNear(each));
            }
        }
        return false;
    }

    /** Waits until {@code replica} has as many nodes, sessions and locks as the cell, at the same revision. */
    static void awaitSameCounts(CellProcesses cell, int replica) throws Exception {
        Waiting.untilAsserted(() -> assertEquals(
                counts(get(cell, replica, "/v1/cell"), "no answer of the cell"),
                counts(get(cell, replica, "/v1/cell?consistency=stale"), "no answer of its own"),
                "replica " + replica));
    }

    private static String counts(@Nullable HttpResponse<byte[]> answer, String none) throws IOException {
        if (answer == null || answer.statusCode() != 200) {
            return none;
        }
        JsonNode seen = JSON.readTree(answer.body());
        StringBuilder counts = new StringBuilder();
        for (String key : List.of("revision", "epoch", "nodes", "sessions", "locks")) {
            counts.append(key).append(' ').append(seen.get(key)).append(' ');
        }
        return counts.toString();
    }

    /** Waits until every file in the state of {@code replica} is that of the cell. Call this while no client writes. */
    static void awaitSameFiles(CellProcesses cell, int replica, List<FileLedger> files) throws Exception {
        for (FileLedger file : files) {
            Waiting.until(
                    "replica " + replica + " has the cell's " + file.name() + ": " + file,
                    () -> holdsTheSame(cell, replica, file));
        }
    }

    private static boolean holdsTheSame(CellProcesses cell, int replica, FileLedger file) throws Exception {
        HttpResponse<byte[]> own = stale(cell, replica, file);
        HttpResponse<byte[]> agreed = get(cell, replica, LedgerLoad.path(file));
        if (own == null || agreed == null || own.statusCode() != agreed.statusCode()) {
            return false;
        }
        return agreed.statusCode() == 404
                || (agreed.statusCode() == 200
                        && Arrays.equals(own.body(), agreed.body())
                        && own.headers()
                                .firstValue("ETag")
                                .equals(agreed.headers().firstValue("ETag")));
    }

    /** {@code file} in the state of {@code replica}; null if it does not answer. */
    static @Nullable HttpResponse<byte[]> stale(CellProcesses cell, int replica, FileLedger file)
            throws InterruptedException {
        return get(cell, replica, LedgerLoad.path(file) + "?consistency=stale");
    }

    /** The answer of {@code replica}; null if there is none. */
    static @Nullable HttpResponse<byte[]> get(CellProcesses cell, int replica, String path)
            throws InterruptedException {
        try {
            return HTTP.send(
                    HttpRequest.newBuilder(cell.uri(replica, path))
                            .timeout(Duration.ofSeconds(5))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException noAnswer) {
            return null;
        }
    }
}
