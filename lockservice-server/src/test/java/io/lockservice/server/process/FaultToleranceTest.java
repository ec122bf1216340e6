package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import io.lockservice.server.metrics.Exposed;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The number of replicas that may still fail, as a metric and in the answer of the cell. */
@Tag("long")
final class FaultToleranceTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void decreasesIfAReplicaIsKilledAndIncreasesAfterItsRestart(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            cell.awaitAllCaughtUp();
            awaitLeader(cell, 1);
            int killed = cell.awaitLeader(0) % CellProcesses.REPLICAS + 1;
            awaitPage(
                    cell,
                    page -> page.value("lockservice_replica_leader") == 0
                            && Double.isNaN(page.value("lockservice_fault_tolerance")));

            cell.kill(killed);
            // The tolerance can fall first, because it also depends on the reports and the progress of each follower.
            Exposed page =
                    awaitPage(cell, each -> each.value("lockservice_peer_reachable", "peer=\"" + killed + "\"") == 0);
            assertEquals(0, page.value("lockservice_fault_tolerance"));
            assertEquals(3, page.value("lockservice_cell_voters"), "it is still in the cell");
            cell.awaitCell(each -> each.get("faultTolerance").asInt() == 0);

            cell.start(killed);
            awaitLeader(cell, 1);
            cell.awaitCell(each -> each.get("faultTolerance").asInt() == 1);
        }
    }

    @Test
    void noOtherReplicaMayStopRightAfterOneIsKilled(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            cell.awaitAllReady();
            int leader = cell.awaitLeader(0);
            int killed = leader % CellProcesses.REPLICAS + 1;
            int other = killed % CellProcesses.REPLICAS + 1;
            Waiting.until(
                    "a follower may stop", () -> mayStop(cell, killed).join().statusCode() == 200);

            cell.kill(killed);
            // These arrive together, and so share reads.
            for (var question : Stream.of(leader, other, other, other)
                    .map(id -> mayStop(cell, id))
                    .toList()) {
                assertEquals(503, question.join().statusCode(), question.join().body());
            }

            cell.kill(leader);
            String alone = mayStop(cell, other).join().body();
            assertTrue(alone.contains("the cell has no leader"), alone);
        }
    }

    private CompletableFuture<HttpResponse<String>> mayStop(CellProcesses cell, int id) {
        return http.sendAsync(
                HttpRequest.newBuilder(cell.uri(id, "/health/may-stop"))
                        .timeout(CellProcesses.WITHIN)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Waits until the leader's metrics report this fault tolerance, and returns them. */
    private Exposed awaitLeader(CellProcesses cell, double tolerance) throws InterruptedException {
        return awaitPage(
                cell,
                page -> page.value("lockservice_replica_leader") == 1
                        && page.value("lockservice_fault_tolerance") == tolerance);
    }

    /** Waits until the metrics of a replica match. */
    private Exposed awaitPage(CellProcesses cell, Predicate<Exposed> wanted) throws InterruptedException {
        AtomicInteger turn = new AtomicInteger();
        return Waiting.await("a page is as wanted")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> scrape(cell, 1 + turn.getAndIncrement() % CellProcesses.REPLICAS), wanted);
    }

    private Exposed scrape(CellProcesses cell, int id) throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(cell.uri(id, "/metrics"))
                        .timeout(CellProcesses.WITHIN)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer.body());
        return new Exposed(answer.body());
    }
}
