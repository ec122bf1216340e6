package io.lockservice.digest;

import io.lockservice.check.Check;
import io.lockservice.log.Configuration;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Detects replicas whose states have diverged, by comparing digests through the log. At regular slots each replica computes
 * the digest of its state and sends it to the leader. When a majority of the voters has the same digest, the leader
 * proposes it, even if its own differs. A replica that applies this entry and had another digest at that slot must not
 * be trusted. So only a majority can stop a replica. If no digest has a majority, no replica stops and the operator is
 * informed.
 *
 * <p>Digests that are lost in the network or by a restart are not sent again, because the next comparison follows soon.
 */
public final class DigestComparison {
    /** How many of the latest comparisons to remember. */
    static final int KEPT = 16;

    /** If a comparison has no majority after this many later ones, it is reported to the operator. */
    static final int UNDECIDED_FOR = 4;

    private final int self;
    private final long everySlots;
    private final DigestHost host;
    private final TreeMap<Long, Long> own = new TreeMap<>();
    private final TreeMap<Long, Tally> tallies = new TreeMap<>();

    /** Whether this replica differed in the last comparison. If it keeps running nevertheless, its digests no longer count. */
    private boolean differs;

    /** The digests of one slot, by replica. */
    private static final class Tally {
        final TreeMap<Integer, Long> digests = new TreeMap<>();
        boolean isSettled;
    }

    /**
     * For a replica that has not applied anything yet, or starts from a checkpoint.
     *
     * @param everySlots slots from one comparison to the next, at least 2, because the entry that compares takes a slot
     *     too
     */
    public DigestComparison(int self, long everySlots, DigestHost host) {
        Check.that(everySlots >= 2, "comparisons are at least two slots apart");
        this.self = self;
        this.everySlots = everySlots;
        this.host = host;
    }

    /** All commands of {@code slot} were applied. Computes the digest if the slot is one to compare. */
    public void applied(long slot) {
        if (slot % everySlots != 0) {
            return;
        }
        long digest = host.digest();
        own.put(slot, digest);
        trim(own);
        int leader = host.leader();
        if (differs) {
            return;
        }
        if (leader == self) {
            count(slot);
        } else if (leader != 0) {
            host.tell(leader, slot, digest);
        }
    }

    /** Replica {@code from} had {@code digest} after {@code slot}. */
    public void told(int from, long slot, long digest) {
        boolean isCompared = slot > 0 && slot % everySlots == 0;
        if (isCompared && Math.abs(slot - host.appliedSlot()) <= KEPT * everySlots) {
            tally(slot).digests.put(from, digest);
            count(slot);
        }
    }

    private Tally tally(long slot) {
        Tally tally = tallies.computeIfAbsent(slot, _ -> new Tally());
        trim(tallies);
        return tally;
    }

    private static void trim(NavigableMap<Long, ?> bySlot) {
        while (bySlot.size() > KEPT) {
            bySlot.pollFirstEntry();
        }
    }

    private void count(long slot) {
        if (!host.mayPropose()) {
            return;
        }
        Tally tally = tally(slot);
        if (!tally.isSettled) {
            settle(slot, tally);
        }
        tallies.headMap(slot - UNDECIDED_FOR * everySlots, true).forEach((older, undecided) -> {
            if (!undecided.isSettled) {
                settle(older, undecided);
            }
            if (!undecided.isSettled) {
                undecided.isSettled = true;
                giveUp(older, digests(older, undecided));
            }
        });
    }

    private void settle(long slot, Tally tally) {
        SortedMap<Integer, Long> digests = digests(slot, tally);
        Configuration configuration = host.configuration();
        int most = 0;
        for (long digest : digests.values()) {
            int count = (int)
                    digests.values().stream().filter(each -> each == digest).count();
            if (count >= configuration.majority()) {
                tally.isSettled = host.propose(slot, digest);
                return;
            }
            most = Math.max(most, count);
        }
        int missing = configuration.voters().size() - digests.size();
        if (most + missing < configuration.majority()) {
            tally.isSettled = true;
            giveUp(slot, digests);
        }
    }

    /** The known digests of the voters. */
    private SortedMap<Integer, Long> digests(long slot, Tally tally) {
        TreeMap<Integer, Long> digests = new TreeMap<>(tally.digests);
        @Nullable Long mine = own.get(slot);
        if (mine != null && !differs) {
            digests.put(self, mine);
        }
        digests.keySet().retainAll(host.configuration().voters());
        return digests;
    }

    private void giveUp(long slot, SortedMap<Integer, Long> digests) {
        if (new HashSet<>(digests.values()).size() > 1) {
            host.disagree(slot, digests);
        }
    }

    /** A majority had {@code digest} after {@code slot}, according to the log. */
    public void compared(long slot, long digest) {
        @Nullable Long mine = own.get(slot);
        if (mine == null) {
            return;
        }
        differs = mine != digest;
        if (differs) {
            host.distrust("behind slot " + slot + " the state of this replica has digest " + Long.toHexString(mine)
                    + ", that of a majority " + Long.toHexString(digest));
        }
    }

    /** Forgets this replica's digests, because a peer's checkpoint replaced the state. */
    public void forget() {
        own.clear();
        differs = false;
    }
}
