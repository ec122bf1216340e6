package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import io.lockservice.server.config.ExitStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators see when a replica starts. */
@Tag("slow")
final class StartTest {
    @Test
    void aNormalStartLogsInUtcAndWarnsOfNothing(@TempDir Path directory) throws Exception {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        try (CellProcesses cell = new CellProcesses(directory, "-Duser.timezone=Asia/Tokyo")) {
            // Operators start one replica after the other, so the first one cannot reach the others yet.
            cell.start(1);
            awaitLog(cell, "answers at");
            cell.start(2);
            cell.start(3);
            cell.awaitAllCaughtUp();
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                List<String> lines = cell.log(id).lines().toList();
                assertFalse(lines.isEmpty());
                for (String line : lines) {
                    // Only the tests' class path has SLF4J.
                    if (line.startsWith("replica " + id + " of cell 'test' answers at ")
                            || line.startsWith("SLF4J: ")) {
                        continue;
                    }
                    String[] fields = line.split(" ", 3);
                    Instant at = Instant.parse(fields[0]);
                    assertTrue(!at.isBefore(before) && !at.isAfter(Instant.now()), line);
                    assertEquals("INFO", fields[1], line);
                }
            }
        }
    }

    @Test
    void theSignalHupDoesNotEndAReplica(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            // Under nohup, a replica would inherit that it ignores the signal.
            cell.startThrough("env", "--default-signal=HUP");
            cell.startAlone(1);
            cell.awaitAnswer(1);
            cell.signal(1, "HUP");
            awaitLog(cell, "read its certificates, tokens and keys again");
            cell.awaitAnswer(1);
        }
    }

    @Test
    void aCertificateThatIsNotThereYetIsWorthAnotherStart(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.configure("tls: {}");
            cell.start(1);
            cell.awaitExit(1);
            assertEquals(ExitStatus.FAILED.code(), cell.process(1).exitValue(), cell.log(1));
        }
    }

    /** Containers with 256 and 512 MB give Java this much by default. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xmx64m", "-Xmx128m"})
    void aReplicaWithASmallHeapWarnsAndServes(String heap, @TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, heap)) {
            cell.startAlone(1);
            cell.awaitAnswer(1);
            assertTrue(cell.log(1).contains("start this replica with -Xmx256m or more"), cell.log(1));
            RetryingClient client = new RetryingClient(cell, 1, () -> {});
            assertEquals(
                    201,
                    client.ask("PUT", "/v1/files/ls/test/a", null, new byte[1]).status());
        }
    }

    private static void awaitLog(CellProcesses cell, String text) {
        Waiting.until("the log has " + text, () -> {
            assertTrue(cell.process(1).isAlive(), cell.log(1));
            return cell.log(1).contains(text);
        });
    }
}
