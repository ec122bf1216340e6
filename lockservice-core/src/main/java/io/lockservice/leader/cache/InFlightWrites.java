package io.lockservice.leader.cache;

import io.lockservice.api.Name;
import java.util.ArrayDeque;
import java.util.TreeMap;

/**
 * The nodes that pending commands touch: commands that wait for clients to drop cache entries, and those that are in the log
 * but not applied yet. No client gets cache entries of these nodes, nor of the nodes above and below them, which the commands
 * may also touch when they are applied.
 */
final class InFlightWrites {
    /** The number of pending commands for each node. */
    private final TreeMap<Name, Integer> busy = new TreeMap<>();

    private final ArrayDeque<Sent> inLog = new ArrayDeque<>();
    private int endings;
    private long sent;
    private long applied;
    private long noted;
    private boolean isNoting;

    private record Sent(long number, WriteSet writeSet) {}

    /** Called when this leader starts to serve. {@code notes} is whether pending commands have to be tracked. */
    void start(boolean notes) {
        isNoting = notes;
    }

    /** Adds a pending command. */
    void begin(WriteSet writeSet) {
        writeSet.roots().forEach(name -> busy.merge(name, 1, Integer::sum));
        endings += writeSet.endsSessions() ? 1 : 0;
    }

    /** Removes a command that was applied or will not be proposed. */
    void end(WriteSet writeSet) {
        writeSet.roots().forEach(name -> busy.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1));
        endings -= writeSet.endsSessions() ? 1 : 0;
    }

    /** Counts a proposed command. */
    void sent() {
        sent++;
    }

    /** The number of commands proposed so far. */
    long sentCount() {
        return sent;
    }

    /** Links the last proposed command to what it touches, which was added with {@link #begin}. */
    void lastIsAbout(WriteSet writeSet) {
        inLog.add(new Sent(sent, writeSet));
    }

    /** Called when the next command of the log was applied. {@code notes} is as in {@link #start}. */
    void applied(boolean notes) {
        applied++;
        while (!inLog.isEmpty() && inLog.getFirst().number() <= applied) {
            end(inLog.removeFirst().writeSet());
        }
        if (notes && !isNoting) {
            // The commands now in the log were not tracked, so every node counts as busy until they are applied.
            noted = sent;
        }
        isNoting = notes;
    }

    /** Whether a pending command may change the node. */
    boolean isBusy(Name name) {
        if (applied < noted || endings > 0) {
            return true;
        }
        for (Name at = name; at != null; at = at.parent()) {
            if (busy.containsKey(at)) {
                return true;
            }
        }
        Name below = busy.ceilingKey(name.child(""));
        return below != null && name.isAbove(below);
    }
}
