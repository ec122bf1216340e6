package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.log.ProposalNumber;
import io.lockservice.settings.Settings;

/**
 * How long a lease an acceptor grants. Nobody can replace a leader that has failed before its lease is over, so a short
 * lease means a short outage. But a leader that is only paused for a moment, by a busy machine or by garbage
 * collection, should stay. So the lease is short once the leader's messages have arrived regularly for some seconds, and
 * longer after gaps between them.
 */
final class LeaseLength {
    /** A lease lasts as long as this many of the longest recent gaps. */
    private static final int GAPS = 2;

    /** How slowly the longest gap is forgotten: it shrinks by the time that has passed, divided by this number. */
    private static final int FORGETTING = 16;

    private final long shortestMs;
    private final long longestMs;
    private ProposalNumber leader = ProposalNumber.NONE;
    private long heardNanos;
    private long gapNanos;

    LeaseLength(Settings settings) {
        longestMs = settings.get(PAXOS_LEASE_MS);
        // A leader must also be able to renew its lease in time if heartbeats are rare or round trips are long.
        long renewalMs = Math.max(3 * settings.get(PAXOS_HEARTBEAT_MS), 2 * settings.get(PAXOS_RETRANSMIT_MS));
        shortestMs = Math.min(longestMs, Math.max(longestMs * 2 / 5, renewalMs));
        // In the first seconds after a start, Java is busy compiling, and messages are late.
        gapNanos = longestMs * 1_000_000;
    }

    /** The length of a lease that is granted now, in milliseconds. */
    long ms() {
        return Math.max(shortestMs, Math.min(longestMs, GAPS * gapNanos / 1_000_000));
    }

    /** This replica itself was paused for {@code nanos}, so it could not hear the leader. */
    void heldUp(long nanos) {
        heardNanos += nanos;
    }

    /**
     * Notes a message from the leader with proposal {@code number}, and measures the gap since its last message. The silence
     * before a new leader does not count, because the former leader has probably failed. A silence longer than the longest
     * lease does not count either.
     */
    void heard(ProposalNumber number, long nowNanos) {
        long silentNanos = nowNanos - heardNanos;
        if (number.equals(leader) && silentNanos <= longestMs * 1_000_000) {
            gapNanos = Math.max(silentNanos, gapNanos - silentNanos / FORGETTING);
        }
        leader = number;
        heardNanos = nowNanos;
    }
}
