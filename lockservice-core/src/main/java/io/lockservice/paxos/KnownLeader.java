package io.lockservice.paxos;

import io.lockservice.log.ProposalNumber;

/** The leader as a follower knows it, and when the last message of a leader arrived. */
final class KnownLeader {
    private final long leaseNanos;
    private int id;
    private long sequence;
    private boolean everHeard;
    private long heardNanos;

    KnownLeader(long leaseMs) {
        leaseNanos = leaseMs * 1_000_000;
    }

    /** The current leader, 0 if unknown. */
    int id() {
        return id;
    }

    /** The sequence of the leader's proposal number. It distinguishes two terms of the same leader. */
    long sequence() {
        return sequence;
    }

    /** A valid message of the leader with {@code number} arrived. */
    void heard(ProposalNumber number, long nowNanos) {
        id = number.replicaId();
        sequence = number.sequence();
        everHeard = true;
        heardNanos = nowNanos;
    }

    /** This replica was elected. */
    void elected(ProposalNumber number) {
        id = number.replicaId();
        sequence = number.sequence();
    }

    /** This replica no longer leads. A majority last confirmed its leadership at {@code confirmedNanos}. */
    void ledUntil(long confirmedNanos) {
        id = 0;
        everHeard = true;
        heardNanos = confirmedNanos;
    }

    /** The leader is unknown from now on. */
    void forget() {
        id = 0;
    }

    /** The time until a leader other than {@code self} is forgotten if it stays silent, {@link Long#MAX_VALUE} if there is none. */
    long nanosUntilDue(int self, long nowNanos) {
        return id == 0 || id == self ? Long.MAX_VALUE : heardNanos + leaseNanos + 1 - nowNanos;
    }

    /** Forgets a leader other than {@code self} that has been silent for a whole lease. */
    void expire(int self, long nowNanos) {
        if (id != self && nowNanos - heardNanos > leaseNanos) {
            id = 0;
        }
    }

    /** Time since the last message of a leader in milliseconds, -1 if there was none. */
    long heardMs(long nowNanos) {
        return everHeard ? (nowNanos - heardNanos) / 1_000_000 : -1;
    }
}
