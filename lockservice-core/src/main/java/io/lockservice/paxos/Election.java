package io.lockservice.paxos;

import static io.lockservice.settings.Setting.PAXOS_ELECTION_JITTER_MS;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.log.ProposalNumber;
import io.lockservice.settings.Settings;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Decides when this replica tries to take over. It waits until the leader's lease may have expired, plus a random
 * delay. Then it asks the others whether they would promise ({@code Probe}), before it issues a number. So a replica
 * that returns from a partition, or is the only one without a connection to the leader, does not depose the leader.
 */
final class Election {
    /** Longest delay until the next probe if an acceptor refused because of its lease to another leader. */
    private static final long PROBE_AGAIN_MS = 50;

    private final Membership membership;
    private final int self;
    private final Settings settings;
    private final RandomGenerator random;
    private final Set<Integer> willing = new TreeSet<>();
    private long dueNanos;
    private long probeId;

    /** The first probe since this replica last heard a leader or a candidate. */
    private long firstProbeId;

    private boolean probing;
    private ProposalNumber highest = ProposalNumber.NONE;

    Election(Membership membership, int self, Settings settings, RandomGenerator random) {
        this.membership = membership;
        this.self = self;
        this.settings = settings;
        this.random = random;
    }

    /** Schedules the next probe for when the lease that this replica has granted is over, if nothing happens before. */
    void awaitLease(long leaseRemainingNanos, long nowNanos) {
        postpone(0, nowNanos + leaseRemainingNanos);
    }

    /** Schedules the next probe after {@code afterMs} and a random delay. */
    void postpone(long afterMs, long nowNanos) {
        probing = false;
        long jitterMs = 1 + random.nextLong(settings.get(PAXOS_ELECTION_JITTER_MS));
        dueNanos = nowNanos + (afterMs + jitterMs) * 1_000_000;
    }

    /** This replica was paused for {@code nanos}. The leader may have shared the pause, so it gets that much longer. */
    void heldUp(long nanos) {
        dueNanos += nanos;
    }

    /** Some replica uses {@code number}, so the next one issued here must be larger. */
    void seen(ProposalNumber number) {
        if (number.isAbove(highest)) {
            highest = number;
        }
    }

    /** The number that this replica issues next, larger than all seen so far. */
    ProposalNumber nextNumber() {
        return highest.next(self);
    }

    /** The time until the next probe, {@link Long#MAX_VALUE} if this replica may not lead. */
    long nanosUntilDue(long nowNanos) {
        return membership.isVoter() ? dueNanos - nowNanos : Long.MAX_VALUE;
    }

    /** Whether it is time to probe. */
    boolean isDue(long nowNanos) {
        return membership.isVoter() && nowNanos - dueNanos >= 0;
    }

    /** Starts a probe, and schedules the next one in case no majority answers. */
    PaxosMessage.Probe probe(boolean selfWilling, long chosenSlot, long nowNanos) {
        firstProbeId = probing ? firstProbeId : probeId + 1;
        postpone(settings.get(PAXOS_RETRANSMIT_MS), nowNanos);
        probing = true;
        willing.clear();
        if (selfWilling) {
            willing.add(self);
        }
        return new PaxosMessage.Probe(++probeId, chosenSlot);
    }

    /**
     * Handles an answer to a probe. Returns whether a majority is now willing. If an acceptor is not willing, it
     * probably granted its lease a little later than this replica did, so the next probe follows soon.
     *
     * @param delayNanos how long the line delays an answer. On a full line, each arrives after the next probe has left
     */
    boolean answered(int from, PaxosMessage.ProbeAnswer answer, long delayNanos, long nowNanos) {
        seen(answer.promised());
        long oldestId = probeId - delayNanos / (settings.get(PAXOS_RETRANSMIT_MS) * 1_000_000);
        if (!probing || answer.probeId() < Math.max(firstProbeId, oldestId) || answer.probeId() > probeId) {
            return false;
        }
        if (answer.willing()) {
            willing.add(from);
            return isWon();
        }
        long soon = 1 + random.nextLong(PROBE_AGAIN_MS);
        long soonNanos = nowNanos + soon * 1_000_000;
        if (dueNanos - soonNanos > 0) {
            dueNanos = soonNanos;
        }
        return false;
    }

    /** Whether a majority is willing. */
    boolean isWon() {
        return probing && membership.configuration().isQuorum(willing);
    }
}
