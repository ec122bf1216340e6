package io.lockservice.leader;

import io.lockservice.api.Request;
import io.lockservice.cell.Command;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Unfinished;
import io.lockservice.leader.ProposedCalls.AskedLock;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the {@link Unfinished} work of the state, and keeps the calls that wait for it. Only one piece is in the log at a time, so other
 * commands get between the pieces.
 */
final class Pieces {
    /** Further calls are dropped, and their origins send them again. */
    private static final int MOST_WAITING = 20_000;

    /** The waiting calls are examined after this many pieces, because some wait only for a part of the work. */
    static final int LOOK_EVERY = 32;

    private final StateMachine state;
    private final DutyHost host;
    private final Proposals proposals;
    private final int size;
    private final Map<CallKey, Arrival> waiting = new LinkedHashMap<>();
    private @Nullable Command inLog;
    private long proposed;
    private int unfinished;

    /** {@code size}: see {@link Command.Continue#pieceSize}. */
    Pieces(StateMachine state, DutyHost host, Proposals proposals, int size) {
        this.state = state;
        this.host = host;
        this.proposals = proposals;
        this.size = size;
    }

    /** Proposes the next piece if one is due. A small cell needs no size in its state. */
    void tick() {
        if (inLog != null) {
            return;
        }
        Unfinished work = state.unfinished();
        boolean needsSize = work.pieceSize() != size && work.mayExceed(size) && host.has(Feature.PIECES);
        Command next = needsSize ? new Command.Continue(size, 0) : work.next(proposed);
        if (next != null && proposals.propose(next)) {
            inLog = next;
            proposed++;
        }
    }

    /** Whether an applied command is the piece that this class has proposed. */
    boolean isOwn(Command command) {
        return inLog != null && inLog.equals(command);
    }

    /** Called after each applied command. Returns the calls that need not wait any longer. */
    List<Arrival> applied(Command command) {
        boolean isDue = isOwn(command) && proposed % LOOK_EVERY == 0;
        if (isOwn(command)) {
            inLog = null;
        }
        int before = unfinished;
        unfinished = state.unfinished().count();
        if (unfinished > 0) {
            tick();
        }
        // To look at all waiting calls after each piece would take longer than the piece.
        if (waiting.isEmpty() || (unfinished >= before && unfinished > 0 && !isDue)) {
            return List.of();
        }
        List<Arrival> ready = new ArrayList<>();
        waiting.values().removeIf(each -> !state.holdsBack(each.call()) && ready.add(each));
        return ready;
    }

    /** Keeps the call if it has to wait. Returns whether it has to. */
    boolean holdsBack(Arrival arrival) {
        if (!state.holdsBack(arrival.call())) {
            return false;
        }
        if (waiting.size() < MOST_WAITING) {
            // Note it now: after a long wait, the cell may have forgotten which calls it has executed.
            boolean isNew = arrival.isNew() || state.isNew(arrival.origin());
            waiting.put(
                    CallKey.of(arrival.origin()),
                    new Arrival(arrival.origin(), arrival.call(), arrival.waitEndNanos(), isNew));
            host.delayed(arrival.origin(), "the end of a large change of these nodes, which goes on");
        }
        return true;
    }

    /** The locks that waiting calls ask for, with their sessions. */
    Set<AskedLock> askedLocks() {
        Set<AskedLock> asked = new HashSet<>();
        for (Arrival each : waiting.values()) {
            if (each.call().request() instanceof Request.Acquire acquire) {
                asked.add(new AskedLock(acquire.name(), each.call().session()));
            }
        }
        return asked;
    }

    boolean isWaiting(CallKey key) {
        return waiting.containsKey(key);
    }

    /** Removes and returns a waiting call, or returns null if it is not here. */
    @Nullable
    Arrival remove(CallKey key) {
        return waiting.remove(key);
    }

    void removeIf(Predicate<CallKey> isGone) {
        waiting.keySet().removeIf(isGone);
    }

    void clear() {
        waiting.clear();
        inLog = null;
    }
}
