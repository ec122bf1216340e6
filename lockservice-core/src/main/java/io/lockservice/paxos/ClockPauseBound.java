package io.lockservice.paxos;

/**
 * How long a clock may stand still before the replica gets {@code Input.ClockJumped}. Not zero, because clocks can only
 * be compared with limited precision. The leader's lease allows for it.
 */
public final class ClockPauseBound {
    /** The sum of the pauses within {@link #WITHIN_NANOS}, in nanoseconds. */
    public static final long NANOS = 5_000_000;

    /** The period over which pauses are added up, in nanoseconds. */
    public static final long WITHIN_NANOS = 1_000_000_000;

    private ClockPauseBound() {}
}
