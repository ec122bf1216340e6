package io.lockservice.client.cli.program;

/**
 * How much time a program gets to stop.
 *
 * @param graceMs time between TERM and KILL if the program must stop quickly
 * @param killMs how long before the end of the lease the program is killed in any case
 * @param stopMs time between TERM and KILL while the lock is safe
 */
public record Margins(long graceMs, long killMs, long stopMs) {
    private static final long DEFAULT_STOP_MS = 30_000;
    private static final int GRACES_PER_LEASE = 4;
    private static final long MAX_DEFAULT_GRACE_MS = 5_000;
    private static final int KILLS_PER_LEASE = 10;
    private static final long MAX_KILL_MS = 500;

    /** Creates margins with the default stop timeout. */
    public Margins(long graceMs, long killMs) {
        this(graceMs, killMs, DEFAULT_STOP_MS);
    }

    /** Returns the default margins for a lease. */
    public static Margins of(long leaseMs) {
        return of(leaseMs, Math.min(MAX_DEFAULT_GRACE_MS, leaseMs / GRACES_PER_LEASE));
    }

    /** Returns the margins for a lease with this grace period. */
    public static Margins of(long leaseMs, long graceMs) {
        return new Margins(graceMs, Math.min(MAX_KILL_MS, leaseMs / KILLS_PER_LEASE));
    }

    /**
     * Returns the longest grace period for a lease: half of the lease, less the time reserved for killing. The other half is
     * needed because the lease runs down between two keep-alives.
     */
    public static long longestGraceMs(long leaseMs) {
        return leaseMs / 2 - Math.min(MAX_KILL_MS, leaseMs / KILLS_PER_LEASE);
    }

    /** Returns these margins with another stop timeout. */
    public Margins withStopMs(long ms) {
        return new Margins(graceMs, killMs, ms);
    }

    /** Returns how much of the lease is left when TERM is sent. */
    public long termMs() {
        return graceMs + killMs;
    }
}
