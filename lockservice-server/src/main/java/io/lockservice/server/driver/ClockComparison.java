package io.lockservice.server.driver;

import io.lockservice.replica.Input;
import java.util.function.LongSupplier;

/**
 * Detects that the wall clock and the monotonic clock have diverged. This happens when a machine was suspended, since
 * only the wall clock counts that time. Several small differences add up. The tolerance is larger than the wall clock's
 * resolution of a millisecond, and the leader lease allows for it. If somebody sets the wall clock, it looks the same,
 * which costs one round of messages.
 */
final class ClockComparison {
    /**
     * If reading both clocks takes longer than this, the thread was interrupted in between and the values cannot be
     * compared.
     */
    private static final long READ_TOGETHER_NANOS = 1_000_000;

    /** Maximum number of attempts to read both clocks together. */
    private static final int TRIES = 10;

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMs;
    private long readNanos;
    private long readWallMs;
    private boolean started;
    private long sinceNanos;
    private long sinceWallMs;

    ClockComparison(LongSupplier monotonicNanos, LongSupplier wallMs) {
        this.monotonicNanos = monotonicNanos;
        this.wallMs = wallMs;
    }

    /**
     * Reads both clocks and returns whether they may have diverged since an earlier reading. Also returns true if the
     * clocks cannot be read together, as may happen on a busy machine that has just resumed.
     */
    boolean haveMovedApart() {
        for (int i = 0; i < TRIES; i++) {
            readNanos = monotonicNanos.getAsLong();
            readWallMs = wallMs.getAsLong();
            if (monotonicNanos.getAsLong() - readNanos < READ_TOGETHER_NANOS) {
                return compare(readNanos, readWallMs);
            }
        }
        return true;
    }

    /** The wall clock at the last reading, in milliseconds since 1970. */
    long wallMs() {
        return readWallMs;
    }

    /** The monotonic time of the last reading. */
    long nanos() {
        return readNanos;
    }

    private boolean compare(long nanos, long wall) {
        long apartNanos = (wall - sinceWallMs) * 1_000_000 - (nanos - sinceNanos);
        boolean apart = started && Math.abs(apartNanos) > Input.ClockJumped.TOLERATED_NANOS;
        if (!started || apart || nanos - sinceNanos > Input.ClockJumped.TOLERATED_WITHIN_NANOS) {
            started = true;
            sinceNanos = nanos;
            sinceWallMs = wall;
        }
        return apart;
    }
}
