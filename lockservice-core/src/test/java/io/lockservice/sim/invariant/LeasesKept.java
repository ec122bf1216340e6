package io.lockservice.sim.invariant;

import java.util.HashMap;
import java.util.Map;

/**
 * No session ends before its lease has run out, measured from the last accepted keep-alive, and no session continues
 * after its end. The lease is measured in true time from the sending of the keep-alive, for the fastest clock that the
 * drift bound allows.
 */
public final class LeasesKept {
    private final double fastestRate;
    private final Map<String, Long> leaseEnds = new HashMap<>();
    private final Map<String, Long> closed = new HashMap<>();
    private final Map<String, Long> over = new HashMap<>();

    /** Clocks run at least as fast as true time, and at most {@code driftPercent} faster. */
    public LeasesKept(int driftPercent) {
        fastestRate = 1 + driftPercent / 100.0;
    }

    /**
     * Records that a call sent at {@code sentNanos} started or renewed a lease after it had waited for {@code waitedMs}. It must be the full lease unless the
     * client is closing the session.
     */
    public void renewed(String session, long sentNanos, long waitedMs, long leaseMs, long remainingMs) {
        Violation.unless(
                remainingMs >= leaseMs || closed.containsKey(session),
                LeasesKept.class,
                "session %s was kept alive for %d ms, its lease is %d ms",
                session,
                remainingMs,
                leaseMs);
        Long since = over.get(session);
        Violation.unless(
                since == null || sentNanos < since,
                LeasesKept.class,
                "session %s was over, and then a keep-alive was accepted",
                session);
        leaseEnds.merge(session, sentNanos + (long) ((waitedMs + leaseMs) * 1_000_000 / fastestRate), Math::max);
    }

    /** Records that the client is closing the session, which may end from now on. */
    public void closed(String session, long nowNanos) {
        closed.putIfAbsent(session, nowNanos);
    }

    /** The earliest true time at which the session may end. */
    public long mayEndFrom(String session) {
        return Math.min(leaseEnds.getOrDefault(session, 0L), closed.getOrDefault(session, Long.MAX_VALUE));
    }

    /** Checks the end of a session, as reported to a client or decided by the cell. */
    public void over(String session, long nowNanos) {
        long earliest = mayEndFrom(session);
        Violation.unless(
                nowNanos >= earliest,
                LeasesKept.class,
                "session %s ended %.3f ms before its lease",
                session,
                (earliest - nowNanos) / 1e6);
        over.putIfAbsent(session, nowNanos);
    }
}
