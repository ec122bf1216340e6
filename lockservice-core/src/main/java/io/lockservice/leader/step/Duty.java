package io.lockservice.leader.step;

/** A part of the leader that acts by itself. The leader calls these methods only while it serves. */
public interface Duty {
    /** Called once, when the leader starts to serve. */
    default void start(long nowNanos) {}

    /** Handles the deadlines that have passed. */
    default void tick(long nowNanos) {}

    /** The time until {@link #tick} has work. Work that is due at most twice a second needs none, because the replica wakes more often. */
    default long nanosUntilDue(long nowNanos) {
        return Long.MAX_VALUE;
    }

    /** Called in each step, before the proposals get their slots. Does some of what earlier steps have left. */
    default void continueWork(long nowNanos) {}

    /** Whether {@link #continueWork} has work, so that the next step should follow at once. */
    default boolean hasLeftWork() {
        return false;
    }

    /** The replica was stalled for {@code nanos}: it received no message and checked no deadline. */
    default void stalled(long nanos, long nowNanos) {}
}
