package io.lockservice.text;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Keeps a repeated event from flooding a log. Within one period it allows a limited number of lines, and fewer about each subject, so that
 * one noisy subject does not hide the others. A period begins with its first line. Thread-safe.
 */
public final class LogThrottle {
    private final long periodNanos;
    private final int maxLines;
    private final int maxLinesPerSubject;
    private final LongSupplier nanoClock;
    private final Map<String, Integer> linesBySubject = new HashMap<>();
    private long startNanos;
    private int lines;
    private long leftOut;

    /** {@code nanoClock} is a monotonic clock in nanoseconds. */
    public LogThrottle(long periodMs, int maxLines, int maxLinesPerSubject, LongSupplier nanoClock) {
        this.periodNanos = periodMs * 1_000_000;
        this.maxLines = maxLines;
        this.maxLinesPerSubject = maxLinesPerSubject;
        this.nanoClock = nanoClock;
    }

    /** A throttle for failures that can persist. In ten minutes, it allows one line about each of 20 subjects. */
    public static LogThrottle forFailures(LongSupplier nanoClock) {
        return new LogThrottle(600_000, 20, 1, nanoClock);
    }

    /** Whether to log a line about {@code subject} now. */
    public synchronized boolean isDue(String subject) {
        if (isPeriodOver()) {
            startNanos = nanoClock.getAsLong();
            linesBySubject.clear();
            lines = 0;
        }
        if (lines == maxLines || linesBySubject.getOrDefault(subject, 0) == maxLinesPerSubject) {
            leftOut++;
            return false;
        }
        lines++;
        linesBySubject.merge(subject, 1, Integer::sum);
        return true;
    }

    /** Whether the next line begins a new period. */
    public synchronized boolean isPeriodOver() {
        return lines == 0 || nanoClock.getAsLong() - startNanos >= periodNanos;
    }

    /** The number of lines that were not due since the last call of this method. */
    public synchronized long takeLeftOut() {
        long taken = leftOut;
        leftOut = 0;
        return taken;
    }
}
