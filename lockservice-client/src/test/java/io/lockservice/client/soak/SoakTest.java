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

/** Runs a {@link Soak} for {@code -Dsoak.minutes}, with a round of each client every {@code -Dsoak.paceMs}. Its files stay in {@code target}. */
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
