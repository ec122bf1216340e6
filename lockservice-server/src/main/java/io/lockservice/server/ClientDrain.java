package io.lockservice.server;

import io.lockservice.api.Reply;
import io.lockservice.server.sockets.Drainable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Moves the clients of a stopping replica to the other replicas, a few at a time. Each client needs a handshake there and restarts its
 * watches, so all clients at once would delay the keep-alives of the whole cell. Threading: the replica's event loop.
 */
final class ClientDrain {
    /** This many connections are drained immediately, so a replica with few clients stops without a delay. */
    private static final int BURST = 16;

    /** The longest interval between two connections. */
    private static final long MAX_INTERVAL_MS = 20;

    /** The last client is asked after this share of the time, so that it can still connect to another replica. */
    private static final int ASKING_PERCENT = 85;

    private final long askingMs;
    private final Set<Drainable> drained = new HashSet<>();

    ClientDrain(long timeoutMs) {
        this.askingMs = Math.max(1, timeoutMs * ASKING_PERCENT / 100);
    }

    /** Whether a majority of the voters is healthy without the replica {@code self}, as far as that replica knows. */
    static boolean canOthersServe(Reply.CellState cell, int self) {
        List<Integer> voters = cell.replicas().stream()
                .filter(Reply.ReplicaState::votes)
                .map(Reply.ReplicaState::id)
                .toList();
        long healthy = Objects.requireNonNullElse(cell.health(), List.<Reply.ReplicaHealth>of()).stream()
                .filter(each -> each.id() != self
                        && voters.contains(each.id())
                        && each.problem().isEmpty())
                .count();
        return healthy > voters.size() / 2;
    }

    /** Drains the connections that are due after {@code elapsedMs}. Returns whether all clients have left. */
    boolean step(Collection<Drainable> open, long elapsedMs) {
        long total = drained.size()
                + open.stream().filter(each -> !drained.contains(each)).count();
        long due = BURST + Math.max(elapsedMs / MAX_INTERVAL_MS, total * elapsedMs / askingMs);
        boolean waits = false;
        for (Drainable each : open) {
            if (drained.size() < due) {
                drained.add(each);
            }
            waits |= !drained.contains(each) || each.drain();
        }
        return !waits;
    }
}
