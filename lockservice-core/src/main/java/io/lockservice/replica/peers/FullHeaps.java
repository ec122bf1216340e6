package io.lockservice.replica.peers;

import io.lockservice.paxos.Leadership;
import io.lockservice.paxos.Membership;
import io.lockservice.paxos.Paxos;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Which replicas have no heap for a larger state. Every replica holds the whole state, so the leader lets it grow only
 * while no replica reports a full heap. A replica that ran out of heap would stop and could not start again.
 * Observers do not count.
 */
public final class FullHeaps {
    private static final long TELL_EVERY_NANOS = 500_000_000;
    private static final long LIMIT_EVERY_NANOS = 2_000_000_000;

    /** How long a report counts. Several reports in a row may be lost. */
    private static final long BELIEVED_NANOS = 2_000_000_000;

    /** After the heap was full, the state may grow again once 1/{@value} of the limit is free. */
    private static final int GIVEN_BACK_SHARE = 50;

    private final int self;
    private final Membership membership;
    private final Leadership leadership;
    private final LongSupplier stateBytes;
    private final Reports reports;

    /** The limits that peers have told. One that is down keeps its limit, because it has to take the state when it is back. */
    private final TreeMap<Integer, Long> limits = new TreeMap<>();

    private final TreeMap<Integer, Long> toldNanos = new TreeMap<>();
    private long limitBytes = Long.MAX_VALUE;
    private boolean isOwnFull;
    private long saidNanos;
    private long smallestBytes = Long.MAX_VALUE;
    private int toldLeader;
    private long toldLimitNanos;

    /** Sends reports to a replica. They may be lost. */
    public interface Reports {
        /** This replica's heap is full. */
        void full(int to);

        /** This replica has {@code bytes} for the state. */
        void limit(int to, long bytes);
    }

    /**
     * At first no heap is full.
     *
     * @param stateBytes returns the size of the state on the heap
     */
    public FullHeaps(int self, Paxos paxos, LongSupplier stateBytes, Reports reports) {
        this.self = self;
        this.membership = paxos.membership();
        this.leadership = paxos.leadership();
        this.stateBytes = stateBytes;
        this.reports = reports;
    }

    /** Sets the maximum size of the state on this replica's heap. */
    public void limit(long bytes) {
        limitBytes = bytes;
        toldLeader = 0;
        findSmallest();
    }

    /** The maximum size of the state on this replica's heap. */
    public long limitBytes() {
        return limitBytes;
    }

    /** The smallest {@link #limitBytes} of a member, as far as this replica knows. */
    public long smallestBytes() {
        return smallestBytes;
    }

    /** A peer reported its {@link #limitBytes}. */
    public void receivedLimit(int from, long bytes) {
        limits.put(from, bytes);
        findSmallest();
    }

    private void findSmallest() {
        if (!limits.isEmpty()) {
            limits.keySet().retainAll(membership.configuration().ids());
        }
        smallestBytes = limitBytes;
        limits.forEach((id, bytes) -> smallestBytes = counts(id) ? Math.min(smallestBytes, bytes) : smallestBytes);
    }

    private boolean counts(int id) {
        return membership
                .configuration()
                .member(id)
                .filter(each -> !each.isObserver())
                .isPresent();
    }

    /** Whether an observer has told a limit that is below that of the cell, and that the state exceeds. */
    public boolean isTooSmall(int id) {
        long limit = limits.getOrDefault(id, Long.MAX_VALUE);
        return limit < smallestBytes && stateBytes.getAsLong() > limit;
    }

    /** A peer reported that its heap is full. */
    public void received(int from, long nowNanos) {
        toldNanos.put(from, nowNanos);
    }

    /** Does what is due at {@code nowNanos}. */
    public void tick(long nowNanos) {
        toldNanos.values().removeIf(nanos -> nowNanos - nanos >= BELIEVED_NANOS);
        if (leadership.leader() != 0 && leadership.leader() != self) {
            // Peers tell only the leader of a larger heap, so these limits would be out of date in the next term.
            limits.clear();
        }
        findSmallest();
        tellLimit(nowNanos);
        // Require some free space first. Otherwise writes would be refused and accepted in turn.
        long fullFrom = isOwnFull ? limitBytes - limitBytes / GIVEN_BACK_SHARE : limitBytes;
        isOwnFull = stateBytes.getAsLong() >= fullFrom;
        if (nowNanos - saidNanos >= TELL_EVERY_NANOS) {
            tellLeader(nowNanos);
        }
    }

    private void tellLimit(long nowNanos) {
        int leader = leadership.leader();
        boolean isDue = leader != toldLeader || nowNanos - toldLimitNanos >= LIMIT_EVERY_NANOS;
        toldLeader = leader;
        if (isDue && leader != 0 && leader != self && limitBytes != Long.MAX_VALUE) {
            toldLimitNanos = nowNanos;
            reports.limit(leader, limitBytes);
        }
    }

    private void tellLeader(long nowNanos) {
        int leader = leadership.leader();
        if (isOwnFull && leader != 0 && leader != self) {
            saidNanos = nowNanos;
            reports.full(leader);
        }
    }

    /** Whether this replica's heap is full, or another member has recently reported that its heap is. */
    public boolean isAny() {
        return isOwnFull || (!toldNanos.isEmpty() && toldNanos.keySet().stream().anyMatch(this::counts));
    }
}
