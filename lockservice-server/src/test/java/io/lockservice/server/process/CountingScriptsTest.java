package io.lockservice.server.process;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Capability;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shell scripts take a lock with one request each. Their leases outlast the test, so a grant that gets lost stops them all. */
@Tag("long")
@Needs(Capability.SHELL)
final class CountingScriptsTest {

    private static final int SCRIPTS = 20;
    private static final int ROUNDS = 8;

    @Test
    void theCountIsRightAlthoughTheLeaderIsKilled(@TempDir Path directory) throws Exception {
        Programs.require("curl", "curl");
        Path script = Path.of(CountingScriptsTest.class.getResource("count.sh").toURI());
        Path count = Files.writeString(directory.resolve("count"), "0");
        Callable<Integer> counted =
                () -> Integer.parseInt(Files.readString(count).strip());
        List<Process> scripts = new ArrayList<>();
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.startAll();
            cell.awaitAllReady();
            List<String> urls = new ArrayList<>(List.of(cell.urls()));
            for (int i = 0; i < SCRIPTS; i++) {
                Collections.rotate(urls, 1);
                ProcessBuilder program =
                        new ProcessBuilder("sh", script.toString(), Integer.toString(ROUNDS), String.join(" ", urls));
                scripts.add(Programs.start(program.directory(directory.toFile()), directory.resolve(i + ".log")));
            }
            int leader = cell.awaitLeader(0);
            until("the scripts count", counted, now -> now >= SCRIPTS);
            cell.kill(leader);
            assertTrue(counted.call() < SCRIPTS * ROUNDS);
            until("the scripts have ended", () -> scripts.stream().noneMatch(Process::isAlive));

            assertEquals(SCRIPTS * ROUNDS, counted.call());
            RetryingClient client = new RetryingClient(cell, 1, () -> {}).patient();
            assertEquals(
                    "[]",
                    client.ask("GET", "/v1/sessions", null, new byte[0])
                            .json()
                            .get("sessions")
                            .toString());
        } finally {
            scripts.forEach(each -> Programs.killFamily(each.toHandle()));
        }
    }
}
