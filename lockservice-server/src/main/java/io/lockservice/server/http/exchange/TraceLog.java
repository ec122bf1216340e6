package io.lockservice.server.http.exchange;

import io.lockservice.text.LogThrottle;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Logs requests that belong to a trace, so that somebody who sees the trace in a tracing tool finds them. Of very many lines in a
 * second, most are only counted. Threading: one event loop.
 */
public final class TraceLog {
    private static final int LINES_PER_SECOND = 100;

    private final LongSupplier nanoClock;
    private final Consumer<String> log;
    private final LogThrottle throttle;

    /** {@code nanoClock} is a monotonic clock in nanoseconds, and {@code log} gets the lines. */
    public TraceLog(LongSupplier nanoClock, Consumer<String> log) {
        this.nanoClock = nanoClock;
        this.log = log;
        this.throttle = new LogThrottle(1_000, LINES_PER_SECOND, LINES_PER_SECOND, nanoClock);
    }

    long nanoTime() {
        return nanoClock.getAsLong();
    }

    void write(String line) {
        if (throttle.isDue("")) {
            long leftOut = throttle.takeLeftOut();
            log.accept(leftOut == 0 ? line : line + "; " + leftOut + " lines like this were left out before it");
        }
    }
}
