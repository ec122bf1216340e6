package io.lockservice.client.cli;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.untilAsserted;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.cli.shell.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A command line that runs in a thread of this process until it ends or is closed. */
final class Running implements AutoCloseable {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    private final Thread thread;

    Running(String[] urls, String... arguments) {
        Console console = new Console(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                Map.of("LOCKSERVICE_CELL", String.join(",", urls)),
                false);
        thread = new Thread(() -> status.complete(Ran.statusOf(console, arguments)), "lockctl");
        thread.start();
    }

    /** Returns those of the processes that still run. A zombie has no command. */
    static List<String> alive(List<String> pids) {
        return pids.stream()
                .filter(pid -> ProcessHandle.of(Long.parseLong(pid))
                        .flatMap(process -> process.info().command())
                        .isPresent())
                .toList();
    }

    int status() throws Exception {
        return result(status);
    }

    String out() {
        return Ran.text(out);
    }

    String err() {
        return Ran.text(err);
    }

    void awaitNote(String words) throws Exception {
        await(() -> err().contains(words));
    }

    /** Waits until the program has written so many lines to {@code file}. */
    List<String> awaitLines(Path file, int count) throws Exception {
        await(() -> lines(file).size() >= count);
        return lines(file);
    }

    /** Waits for something that the command does, and fails if it ends before. */
    void await(Callable<Boolean> done) throws Exception {
        untilAsserted(() -> {
            boolean hasEnded = status.isDone();
            boolean isDone = done.call();
            if (hasEnded && !isDone) {
                throw new IllegalStateException("lockctl has ended, and has said: " + err());
            }
            assertTrue(isDone, () -> "lockctl has said: " + err());
        });
    }

    @Override
    public void close() {
        thread.interrupt();
        status.orTimeout(60, TimeUnit.SECONDS).join();
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }
}
