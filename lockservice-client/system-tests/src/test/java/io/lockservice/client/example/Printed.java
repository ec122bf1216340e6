package io.lockservice.client.example;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the examples print, so that a test can wait for it. */
final class Printed implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 60;

    private final PrintStream before = System.out;
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    Printed() {
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
            @Override
            public void println(@Nullable String line) {
                lines.add(String.valueOf(line));
            }

            // IO.println calls this overload.
            @Override
            public void println(@Nullable Object line) {
                lines.add(String.valueOf(line));
            }
        });
    }

    /** Waits for a line that starts with {@code words}, and skips those before it. */
    void await(String words) throws InterruptedException {
        String line;
        do {
            line = lines.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (line == null) {
                throw new AssertionError("no example printed '" + words + "'");
            }
        } while (!line.startsWith(words));
    }

    @Override
    public void close() {
        System.setOut(before);
    }
}
