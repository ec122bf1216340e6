package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.cell.table.EndedHolds;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a {@link Soak} for {@code -Dsoak.minutes}, with a round of each client every {@code -Dsoak.paceMs}. Its files stay in {@code
 * target}.
 *
 * <p>By default each client starts a round every 10 s. The replicas get only 128 MiB of heap, so that their bounded tables are full early and do not look
 * like a leak. Leases are long, so that a busy machine does not fail the run. Of the replicas that are restarted, only the disk is
 * measured. Backups are downloaded, but not restored.
 *
 * <p>The run fails on a wrong answer, on a client that is stuck or finds the cell unavailable in half of its rounds, or on an error in a
 * replica's log. It also fails if live heap, direct memory, threads, descriptors, series of metrics or disk keep growing. For that it
 * takes the lowest value of a curve in each of the last three quarters, and in each of the last three ninths. That value must not rise
 * twice in a row by more than 256 KiB of memory, 4 MiB of disk, or a count of 2. For parts below ten minutes, four times as much is
 * allowed.
 */
@Tag("manual")
@Needs(LINUX)
class SoakTest {
    private static final int BATCH = 100;

    /** More than a replica with this heap keeps the recent changes of. */
    private static final int INSTANCES = 1_200;

    @Test
    @Timeout(value = 1_000, unit = TimeUnit.DAYS)
    void answersStayRightAndNothingKeepsGrowing() throws Exception {
        Duration duration = Duration.ofMinutes(Long.getLong("soak.minutes", 5));
        Duration pace = Duration.ofMillis(Long.getLong("soak.paceMs", 10_000));
        assertTrue(duration.toMinutes() > 0 && pace.toMillis() > 0, "soak.minutes and soak.paceMs must be at least 1");
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "soak-");
        System.out.println("The logs, samples.csv and soak.svg are in " + directory);
        try (SoakCell cell = new SoakCell(directory, List.of())) {
            cell.processes.startAll();
            cell.awaitReady();
            fillBoundedTables(cell);
            new Soak(duration, pace).run(cell);
        }
        System.out.println("The soak run of " + duration.toMinutes() + " minutes has passed.");
    }

    /** Fills the event log, the ended holds and the changes of instances. A light load would take hours for that, and look like a leak. */
    private static void fillBoundedTables(SoakCell cell) throws Exception {
        inBatches(
                cell,
                INSTANCES,
                (client, id) -> client.async()
                        .register("filling", Endpoint.of(id, "127.0.0.1", 1))
                        .thenAccept(Registration::close));
        cell.operator.request("DELETE", "/v1/nodes/ls/local/services/filling?recursive=true", "");
        inBatches(
                cell,
                EndedHolds.KEPT,
                (client, id) -> client.async().requestLock("/ls/local/" + id).thenAccept(Hold::close));
    }

    private static void inBatches(SoakCell cell, int count, BiFunction<LockService, String, CompletableFuture<?>> call)
            throws Exception {
        try (LockService client = cell.connect("operator", "filling")) {
            for (int from = 0; from < count; from += BATCH) {
                CompletableFuture<?>[] calls = IntStream.range(from, from + BATCH)
                        .mapToObj(each -> call.apply(client, "filling-" + each))
                        .toArray(CompletableFuture<?>[]::new);
                CompletableFuture.allOf(calls).get(CellProcesses.WITHIN.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }
}
