package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Gives the replicas too little CPU time until it is closed. Signals let them run in turn, each for a small part of a round. So an answer
 * that needs two replicas is late on a fast machine too. No pause is long enough to look like a failure.
 */
final class Starvation implements AutoCloseable {
    private static final long ROUND_MS = 220;

    private final List<Long> pids;
    private final Process shell;
    private final PrintWriter commands;
    private final FutureTask<Boolean> rounds;
    private volatile boolean isOver;

    /** Each replica runs for {@code percent} of the time. */
    Starvation(SoakCell cell, int percent) throws IOException {
        pids = cell.members.stream().map(id -> cell.processes.process(id).pid()).toList();
        // One shell sends all signals, because a process for each would take too long.
        shell = Programs.start(List.of("setsid", "bash", "-e"), cell.directory.resolve("starvation.log"));
        commands = new PrintWriter(shell.outputWriter(UTF_8), true);
        rounds = new FutureTask<>(() -> starve(ROUND_MS * percent / 100));
        new Thread(rounds, "starvation").start();
    }

    private boolean starve(long runMs) throws InterruptedException {
        try (commands) {
            for (int turn = 0; !isOver; turn++) {
                long pid = pids.get(turn % pids.size());
                commands.println("kill -CONT " + pid);
                TimeUnit.MILLISECONDS.sleep(runMs);
                commands.println("kill -STOP " + pid);
                TimeUnit.MILLISECONDS.sleep(ROUND_MS / pids.size() - runMs);
            }
            pids.forEach(pid -> commands.println("kill -CONT " + pid));
        }
        return shell.waitFor() == 0;
    }

    @Override
    public void close() {
        isOver = true;
        assertTrue(result(rounds), "a signal has failed; see starvation.log");
    }
}
