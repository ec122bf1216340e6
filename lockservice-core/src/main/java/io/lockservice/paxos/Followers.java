package io.lockservice.paxos;

import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the leader knows about all other members, whatever their role.
 *
 * <p>A follower that stops answering gets only heartbeats until it answers again.
 */
final class Followers {
    /** A follower's last reported slot is up to one heartbeat old, so one that is this far behind can still take over. */
    private static final long CAN_LEAD_BEHIND_SLOTS = 1_000;

    /** A follower keeps up if it reports a chosen slot as durable within this many times the silence that is allowed. */
    private static final int KEEPS_UP_SILENCES = 4;

    private static final class Follower {
        final long incarnation;
        long heardNanos;
        long acceptedNanos;
        long acceptedSlot;
        long chosenSlot = -1;
        long leaseMs = Long.MAX_VALUE;
        boolean silent;

        /** The leader's chosen prefix at {@link #goalNanos}, which the follower must reach next. -1 before the first check. */
        long goalSlot = -1;

        long goalNanos;
        boolean keepsUp;

        Follower(long incarnation, long nowNanos) {
            this.incarnation = incarnation;
            this.heardNanos = nowNanos;
            this.acceptedNanos = nowNanos;
        }

        void checkProgress(long leaderSlot, long withinNanos, long nowNanos) {
            boolean isInTime = nowNanos - goalNanos <= withinNanos;
            if (chosenSlot >= goalSlot || goalSlot < 0) {
                keepsUp = chosenSlot >= leaderSlot || (goalSlot >= 0 && isInTime);
                goalSlot = leaderSlot;
                goalNanos = nowNanos;
            } else {
                keepsUp &= isInTime;
            }
        }

        boolean isWithin(long leaderSlot) {
            return !silent && chosenSlot >= leaderSlot - CAN_LEAD_BEHIND_SLOTS;
        }
    }

    private final Membership membership;
    private final int self;
    private final Map<Integer, Follower> all = new TreeMap<>();

    /** The followers of leader {@code self}. Empty before the first {@link #follow}. */
    Followers(Membership membership, int self) {
        this.membership = membership;
        this.self = self;
    }

    /** Adopts the current configuration. Returns the members that are new, or have new data. */
    List<Integer> follow(long nowNanos) {
        Configuration configuration = membership.configuration();
        all.entrySet().removeIf(each -> !configuration.has(each.getKey(), each.getValue().incarnation));
        List<Integer> added = new ArrayList<>();
        for (Member member : configuration.members()) {
            if (member.id() != self && !all.containsKey(member.id())) {
                all.put(member.id(), new Follower(member.incarnation(), nowNanos));
                added.add(member.id());
            }
        }
        return added;
    }

    /** Ids of all followers, ascending. */
    Set<Integer> ids() {
        return all.keySet();
    }

    /** Whether {@code id} is a follower that has not responded for a while. */
    boolean isSilent(int id) {
        Follower follower = all.get(id);
        return follower != null && follower.silent;
    }

    /**
     * Records a response. Returns whether it is from a follower.
     *
     * @param leaseMs length of the lease that the follower grants, or {@link PaxosMessage#UNTOLD}
     */
    boolean heard(int id, long leaseMs, long nowNanos) {
        Follower follower = all.get(id);
        if (follower == null) {
            return false;
        }
        follower.heardNanos = nowNanos;
        follower.silent = false;
        follower.leaseMs = leaseMs == PaxosMessage.UNTOLD ? Long.MAX_VALUE : leaseMs;
        return true;
    }

    /** A follower has accepted the value of {@code slot}. */
    void accepted(int id, long slot, long nowNanos) {
        Follower follower = all.get(id);
        if (follower != null) {
            follower.acceptedNanos = nowNanos;
            follower.acceptedSlot = Math.max(follower.acceptedSlot, slot);
        }
    }

    /**
     * Whether the value of {@code slot} is probably still in flight to a follower: it has accepted an earlier slot within
     * {@code nanos}, and no later one. Values arrive in the order of their slots unless they are lost.
     */
    boolean isOnItsWay(int id, long slot, long nanos, long nowNanos) {
        Follower follower = all.get(id);
        return follower != null && slot > follower.acceptedSlot && nowNanos - follower.acceptedNanos < nanos;
    }

    /** A follower has everything up to {@code chosenSlot} on its disk. */
    void reached(int id, long chosenSlot) {
        Follower follower = all.get(id);
        if (follower != null) {
            follower.chosenSlot = Math.max(follower.chosenSlot, chosenSlot);
        }
    }

    /** The lowest slot that a follower has last reported, also a silent one, but no observer. {@link Long#MAX_VALUE} if there are no followers. */
    long slowestSlot() {
        long slowest = Long.MAX_VALUE;
        for (Map.Entry<Integer, Follower> each : all.entrySet()) {
            if (!membership.configuration().isObserver(each.getKey())) {
                slowest = Math.min(slowest, each.getValue().chosenSlot);
            }
        }
        return slowest;
    }

    /** Marks the followers that have not responded for longer than {@code silentNanos} as silent, and notes which keep up. */
    void tick(long leaderSlot, long silentNanos, long nowNanos) {
        for (Follower follower : all.values()) {
            follower.silent = nowNanos - follower.heardNanos > silentNanos;
            follower.checkProgress(leaderSlot, KEEPS_UP_SILENCES * silentNanos, nowNanos);
        }
    }

    /** The shortest lease that a responding follower grants, or {@link Long#MAX_VALUE} if none has reported it. */
    long shortestLeaseMs() {
        return all.values().stream()
                .filter(follower -> !follower.silent)
                .mapToLong(follower -> follower.leaseMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The last reported slot of each follower that is a member of {@code next} with the same data. */
    Map<Integer, Long> reachedIn(Configuration next) {
        Map<Integer, Long> reached = new TreeMap<>();
        all.forEach((id, follower) -> {
            if (next.has(id, follower.incarnation)) {
                reached.put(id, follower.chosenSlot);
            }
        });
        return reached;
    }

    /**
     * The learners and observers that are close enough to {@code leaderSlot}, the leader's chosen prefix, to become voters. A learner
     * without any state is excluded: as a voter it would make the cell look as if it could lose another disk.
     */
    List<Integer> learnersCaughtUp(long leaderSlot) {
        return all.entrySet().stream()
                .filter(each -> !membership.configuration().isVoter(each.getKey()))
                .filter(each ->
                        each.getValue().chosenSlot > 0 && each.getValue().isWithin(leaderSlot))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether {@code id} is a voter that responds and has nearly the whole log. */
    boolean canLead(int id, long leaderSlot) {
        Follower follower = all.get(id);
        return follower != null && membership.configuration().isVoter(id) && follower.isWithin(leaderSlot);
    }

    /** The voter that should lead next: it responds and has the longest chosen prefix. 0 if there is none. */
    int successor() {
        int best = 0;
        long bestSlot = -2;
        for (Map.Entry<Integer, Follower> each : all.entrySet()) {
            Follower follower = each.getValue();
            if (membership.configuration().isVoter(each.getKey())
                    && !follower.silent
                    && follower.chosenSlot > bestSlot) {
                best = each.getKey();
                bestSlot = follower.chosenSlot;
            }
        }
        return best;
    }

    /** What the leader knows about {@code id}, for operators. */
    PeerView view(int id, long nowNanos) {
        Follower follower = all.get(id);
        return follower == null
                ? new PeerView(false, -1, -1, false)
                : new PeerView(
                        !follower.silent,
                        follower.chosenSlot,
                        (nowNanos - follower.heardNanos) / 1_000_000,
                        follower.keepsUp);
    }
}
