package io.lockservice.server.logging;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps a failure that repeats itself from flooding the log. Within ten minutes each line is logged only once, and at most
 * {@value #MAX} different lines are. Any thread.
 */
public final class ThrottledLog {
    static final int MAX = 20;
    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LongSupplier clock;
    private final Set<String> logged = new HashSet<>();
    private long startNanos;

    /** {@code clock} is a monotonic clock in nanoseconds. */
    ThrottledLog(LongSupplier clock) {
        this.clock = clock;
        this.startNanos = clock.getAsLong();
    }

    public ThrottledLog() {
        this(System::nanoTime);
    }

    /** Whether to log {@code line} now. */
    public synchronized boolean isDue(String line) {
        long now = clock.getAsLong();
        if (now - startNanos >= PERIOD_NANOS) {
            startNanos = now;
            logged.clear();
        }
        return logged.size() < MAX && logged.add(line);
    }
}
