package io.lockservice.paxos;

import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;

import io.lockservice.log.Configuration;
import io.lockservice.settings.Settings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Knows when the leader sent the messages that acceptors answer. A round stands for everything sent at one moment. An
 * answer proves that the acceptor accepted this replica as the leader after that moment. It also means that the
 * acceptor promises nothing to other replicas until the granted lease has passed since. The leader's lease and reads
 * without a lease are both based on this.
 *
 * <p>The number of a round is its time: nanoseconds since just before the leader started. So the order of rounds is
 * right for any origin of the monotonic clock, and an answer says when its round was sent.
 */
final class Rounds {
    /** Stands for an unknown time since this leader was last certain to lead. Longer than any client accepts. */
    static final long LONG_AGO_NANOS = 365L * 86_400_000_000_000L;

    private final Membership membership;
    private final int self;
    private final Settings settings;
    private final long originNanos;

    /** The last round that each voter has answered. */
    private final Map<Integer, Long> answered = new HashMap<>();

    /** The end of the lease that each voter has granted, on the scale of rounds. */
    private final Map<Integer, Long> granted = new HashMap<>();

    private long sureUntil = -LONG_AGO_NANOS;
    private long firstRound = 1;
    private long lastRound;
    private @Nullable Configuration countedBy;
    private long confirmed;
    private long grantedUntil;

    /**
     * For a leader that starts at {@code nowNanos}. The leader is not certain to lead until a majority has answered a round. Its promises
     * prove no point in time: they may answer a {@code Prepare} that an earlier process sent with the same number.
     */
    Rounds(Membership membership, int self, Settings settings, long nowNanos) {
        this.membership = membership;
        this.self = self;
        this.settings = settings;
        this.originNanos = nowNanos - 1;
    }

    /** The round for messages that are sent at {@code nowNanos}. */
    long at(long nowNanos) {
        long round = nowNanos - originNanos;
        if (round != lastRound) {
            lastRound = round;
            answered(self, round, settings.get(PAXOS_LEASE_MS));
        }
        return round;
    }

    /** {@code voter} answered a round and grants a lease of {@code leaseMs}, or {@link PaxosMessage#UNTOLD}. */
    void answered(int voter, long round, long leaseMs) {
        if (round >= firstRound && round <= lastRound) {
            answered.merge(voter, round, Math::max);
            granted.merge(voter, round + countedNanos(leaseMs), Math::max);
            countedBy = null;
        }
    }

    /**
     * The part of a lease that the leader relies on: at most its own setting, minus the possible drift of the clocks,
     * minus the time for which its own clock may have stood still unnoticed.
     */
    private long countedNanos(long grantedMs) {
        long leaseMs = grantedMs == PaxosMessage.UNTOLD
                ? settings.get(PAXOS_LEASE_MS)
                : Math.min(grantedMs, settings.get(PAXOS_LEASE_MS));
        // Even a short lease may overlap two of these periods.
        long withinNanos = ClockPauseBound.WITHIN_NANOS;
        long times = (leaseMs * 1_000_000 + withinNanos - 1) / withinNanos + 1;
        return leaseMs * 10_000 * (100 - settings.get(CLOCK_DRIFT_PERCENT)) - times * ClockPauseBound.NANOS;
    }

    /** Discards the answers of {@code voter}, because a replica with other data now has this id. */
    void forget(int voter) {
        answered.remove(voter);
        granted.remove(voter);
        countedBy = null;
    }

    /**
     * This replica's clock stood still for an unknown time before {@code nowNanos}. Discards all leases granted so far, and
     * answers to earlier rounds.
     */
    void distrustClock(long nowNanos) {
        firstRound = nowNanos - originNanos;
        lastRound = 0;
        granted.clear();
        sureUntil = firstRound - LONG_AGO_NANOS;
        countedBy = null;
    }

    /** The latest moment for which a majority has confirmed that this replica led. */
    long confirmedNanos() {
        count();
        return originNanos + confirmed;
    }

    /** How long ago this replica was last certain that no other one can lead; 0 if it is certain now. */
    long unsureNanos(long nowNanos) {
        count();
        return Math.max(0, nowNanos - originNanos - grantedUntil);
    }

    /** Whether a majority of {@code next} has answered a message that was sent at {@code sinceNanos} or later. */
    boolean isAnsweredBy(Configuration next, long sinceNanos) {
        return next.reachedByQuorum(answered, 0) >= sinceNanos - originNanos;
    }

    private void count() {
        if (!membership.configuration().equals(countedBy)) {
            countedBy = membership.configuration();
            confirmed = countedBy.reachedByQuorum(answered, 0);
            grantedUntil = countedBy.reachedByQuorum(granted, sureUntil);
        }
    }
}
