package io.lockservice.zookeeper.copy;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Shows how far a step is: on a terminal in one line that changes, and in a log with a line every few seconds. */
final class Progress implements AutoCloseable {
    private static final long TERMINAL_MS = 250;
    private static final long LOG_MS = 5_000;

    private final PrintWriter out;
    private final boolean isTerminal;
    private final Timer timer = new Timer("progress", true);
    private final AtomicLong done = new AtomicLong();
    private @Nullable String step;
    private String unit = "";
    private long total;
    private long startNanos;

    Progress(PrintWriter out, boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
        long periodMs = isTerminal ? TERMINAL_MS : LOG_MS;
        timer.schedule(
                new TimerTask() {
                    @Override
                    public void run() {
                        show(!isTerminal);
                    }
                },
                periodMs,
                periodMs);
    }

    /** {@code total} is 0 if it is not known. */
    synchronized void begin(String step, long total, String unit) {
        end();
        this.step = step;
        this.total = total;
        this.unit = unit;
        done.set(0);
        startNanos = System.nanoTime();
    }

    void add(long count) {
        done.addAndGet(count);
    }

    /** Leaves the last state of the step as a line. */
    synchronized void end() {
        show(true);
        step = null;
    }

    private synchronized void show(boolean endsLine) {
        if (step != null) {
            String count = unit.isEmpty()
                    ? ""
                    : number(done.get()) + (total > 0 ? " of " + number(total) : "") + " " + unit + ", ";
            out.print((isTerminal ? "\r" : "") + step + ": " + count + secondsSince(startNanos)
                    + (endsLine ? System.lineSeparator() : ""));
            out.flush();
        }
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    static String secondsSince(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - nanos) / 1e9);
    }

    @Override
    public void close() {
        timer.cancel();
        end();
    }
}
