package io.lockservice.paxos;

import io.lockservice.log.ProposalNumber;

/** The leader as a follower knows it, when its last message arrived, and why the leader before it has gone. */
final class KnownLeader {
    private final long leaseNanos;
    private int id;
    private long sequence;
    private Silence silence = new Silence(0);
    private String changeReason = "";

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
        if (id != number.replicaId()) {
            forgetSilent(nowNanos);
            silence = new Silence(nowNanos);
        }
        id = number.replicaId();
        sequence = number.sequence();
        silence.heard(nowNanos);
    }

    /** This replica was elected. */
    void elected(ProposalNumber number) {
        id = number.replicaId();
        sequence = number.sequence();
    }

    /** See {@link Silence#heldUp}. */
    void heldUp(long nanos) {
        silence.heldUp(nanos);
    }

    /** The leader is unknown from now on. If it was unknown already, the earlier reason stays. */
    void forget(String reason) {
        if (id != 0) {
            id = 0;
            changeReason = reason;
        }
    }

    /** Forgets the leader, which is another replica, and gives its silence as the reason. */
    void forgetSilent(long nowNanos) {
        forget("replica " + id + " was silent for " + silence.describe(nowNanos));
    }

    /** See {@link Leadership#changeReason}. */
    String changeReason() {
        return changeReason;
    }

    /** The time until a leader other than {@code self} is forgotten if it stays silent, {@link Long#MAX_VALUE} if there is none. */
    long nanosUntilDue(int self, long nowNanos) {
        return id == 0 || id == self ? Long.MAX_VALUE : leaseNanos + 1 - silence.countedNanos(nowNanos);
    }

    /** Forgets a leader other than {@code self} that has been silent for a whole lease. */
    void expire(int self, long nowNanos) {
        if (nanosUntilDue(self, nowNanos) <= 0) {
            forgetSilent(nowNanos);
        }
    }

    /** Time since the last message of the leader, which is another replica, in milliseconds. */
    long heardMs(long nowNanos) {
        return silence.wholeMs(nowNanos);
    }
}
