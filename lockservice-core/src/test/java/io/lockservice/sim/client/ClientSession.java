package io.lockservice.sim.client;

import static io.lockservice.sim.cluster.Scheduler.MS;

/**
 * A session as seen by its client. The client measures the lease time reported by the leader from the moment at which
 * it sent the keep-alive.
 */
final class ClientSession {
    private final String id;
    private final long leaseMs;
    private final long countedNanos;
    private long believedUntilNanos;
    private long sleepsUntilNanos;
    private boolean over;
    private boolean abandoned;

    /**
     * A session.
     *
     * @param countedNanos the true time for which the client relies on a full lease, given its clock and safety margin
     */
    ClientSession(String id, long leaseMs, long countedNanos) {
        this.id = id;
        this.leaseMs = leaseMs;
        this.countedNanos = countedNanos;
    }

    String id() {
        return id;
    }

    long leaseMs() {
        return leaseMs;
    }

    long leaseNanos() {
        return leaseMs * MS;
    }

    /** Extends the lease. {@code remainingMs} is less than the full lease if the leader did not renew it. */
    void renewed(long sentNanos, long waitedMs, long remainingMs) {
        long countedNow = remainingMs >= leaseMs ? countedNanos : countedNanos / leaseMs * remainingMs;
        believedUntilNanos = Math.max(believedUntilNanos, sentNanos + countedNanos / leaseMs * waitedMs + countedNow);
    }

    /** The time until which the client relies on the session. */
    long believedUntilNanos() {
        return believedUntilNanos;
    }

    /** Makes the client do nothing until then, like a stalled process. */
    void sleepUntil(long nanos) {
        sleepsUntilNanos = nanos;
    }

    long sleepsUntilNanos() {
        return sleepsUntilNanos;
    }

    /** Called when the cell has reported that the session ended. */
    void setOver() {
        over = true;
    }

    /** Stops using the session and lets its lease run out, because the client does not know its state. */
    void abandon() {
        abandoned = true;
    }

    boolean isUsable() {
        return !over && !abandoned;
    }

    boolean isOver() {
        return over;
    }
}
