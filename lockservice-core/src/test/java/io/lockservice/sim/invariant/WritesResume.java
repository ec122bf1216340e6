package io.lockservice.sim.invariant;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.sim.cluster.Scheduler;

/** While only one replica is faulty, the cell never goes for longer than {@link #WITHIN_MS} without acknowledging a write. */
public final class WritesResume {
    /** The ten leases after which a leader with a hung disk hands over, and an election. */
    public static final long WITHIN_MS = 13_000;

    private final Scheduler scheduler;
    private long acknowledgedNanos;

    /** Checks the writes from now on, in the true time of {@code scheduler}. */
    public WritesResume(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.acknowledgedNanos = scheduler.now();
    }

    /** A replica has acknowledged a write. */
    public void acknowledged() {
        acknowledgedNanos = scheduler.now();
    }

    /** Fails if the last acknowledgement is too old. */
    public void check() {
        Violation.unless(
                scheduler.now() - acknowledgedNanos <= WITHIN_MS * MS,
                WritesResume.class,
                "no write has succeeded since %d ms",
                acknowledgedNanos / MS);
    }
}
