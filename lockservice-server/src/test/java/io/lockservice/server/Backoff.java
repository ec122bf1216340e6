package io.lockservice.server;

import java.util.concurrent.locks.LockSupport;

/**
 * The pauses between the checks of a condition that gives no signal. They grow, so that a short wait ends soon, and a long one
 * leaves the processor to the replicas.
 */
public final class Backoff {
    private static final long LONGEST_NANOS = 100_000_000;

    private long nanos = 3_000_000;

    /** Pauses a little longer than the last time. */
    public void pause() {
        LockSupport.parkNanos(nanos);
        nanos = Math.min(LONGEST_NANOS, nanos + nanos / 5);
    }
}
