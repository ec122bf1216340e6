package io.lockservice.client.time;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * How long the machine was suspended in total, as far as its monotonic clock did not count that time. Never decreases.
 * Thread-safe and lock-free.
 *
 * <p>If the wall clock has run ahead of the monotonic clock, the machine was suspended, or the wall clock was set forward. The
 * kernel's clock, which keeps running during a suspension, tells the difference if it can be read ({@link KernelUptime}). If
 * not, the wall clock is trusted.
 */
public final class Suspensions implements LongSupplier {
    /**
     * More than the resolution of all clocks (10 ms for the kernel's, 15.6 ms for Windows' wall clock) plus the time between
     * two readings. No suspension is that short.
     */
    static final long TOLERANCE_NANOS = 25_000_000;

    /**
     * How long the clocks are compared with the same earlier reading. Synchronised clocks drift apart by less than half a
     * millisecond in this time.
     */
    static final long WINDOW_NANOS = 1_000_000_000;

    /** If reading the clocks takes longer than this, they are read again. */
    private static final long READ_TOGETHER_NANOS = 5_000_000;

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMs;
    private final Supplier<OptionalLong> uptimeMs;
    private final AtomicReference<Reading> last;

    private record Reading(long nanos, long wallMs, OptionalLong uptimeMs, long sleptNanos) {
        static long aheadNanos(long ms, long nanos) {
            return ms * 1_000_000 - nanos;
        }

        long wallAheadNanos(long nowNanos, long nowWallMs) {
            return aheadNanos(nowWallMs - wallMs, nowNanos - nanos);
        }

        /**
         * How far the decisive clock has run ahead of the monotonic clock since {@code before}. That is the kernel's clock, or
         * the wall clock if the kernel's was not read both times.
         */
        long sleptSinceNanos(Reading before) {
            return uptimeMs.isPresent() && before.uptimeMs.isPresent()
                    ? aheadNanos(uptimeMs.getAsLong() - before.uptimeMs.getAsLong(), nanos - before.nanos)
                    : before.wallAheadNanos(nanos, wallMs);
        }
    }

    /**
     * Starts comparing these clocks. {@code uptimeMs} reads a clock that nobody sets and that keeps running while the machine
     * is suspended.
     */
    Suspensions(LongSupplier monotonicNanos, LongSupplier wallMs, Supplier<OptionalLong> uptimeMs) {
        this.monotonicNanos = monotonicNanos;
        this.wallMs = wallMs;
        this.uptimeMs = uptimeMs;
        this.last = new AtomicReference<>(read());
    }

    /** In nanoseconds, since this object was created. */
    @Override
    public long getAsLong() {
        Reading since = Objects.requireNonNull(last.get());
        // Read the wall clock first. If the thread is paused between the two readings, a suspension may look shorter,
        // but none is made up.
        long nowWallMs = wallMs.getAsLong();
        long nowNanos = monotonicNanos.getAsLong();
        boolean together = Math.abs(since.wallAheadNanos(nowNanos, nowWallMs)) <= TOLERANCE_NANOS;
        return together && nowNanos - since.nanos() < WINDOW_NANOS ? since.sleptNanos() : compare(since);
    }

    private long compare(Reading since) {
        Reading now = read();
        long sleptNanos = now.sleptSinceNanos(since);
        long allNanos = since.sleptNanos() + (sleptNanos > TOLERANCE_NANOS ? sleptNanos : 0);
        Reading next = new Reading(now.nanos(), now.wallMs(), now.uptimeMs(), allNanos);
        // If another thread was faster, its reading may still be from before a suspension.
        return last.compareAndSet(since, next) ? allNanos : getAsLong();
    }

    /** Reads all clocks at nearly the same time. Otherwise the next comparison would take the difference for a suspension. */
    private Reading read() {
        while (true) {
            long beforeNanos = monotonicNanos.getAsLong();
            OptionalLong nowUptimeMs = uptimeMs.get();
            long nowWallMs = wallMs.getAsLong();
            long nowNanos = monotonicNanos.getAsLong();
            if (nowNanos - beforeNanos <= READ_TOGETHER_NANOS) {
                return new Reading(nowNanos, nowWallMs, nowUptimeMs, 0);
            }
        }
    }
}
