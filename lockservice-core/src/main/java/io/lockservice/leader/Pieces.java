package io.lockservice.leader;

import io.lockservice.api.Request;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Unfinished;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.command.Command;
import io.lockservice.leader.ProposedCalls.AskedLock;
import io.lockservice.wire.Feature;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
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

    /** Each call is checked against all large sessions that have ended. So further ones end only when there are fewer than this. */
    static final int MOST_ENDED = 64;

    private final StateMachine state;
    private final DutyHost host;
    private final Proposals proposals;
    private final int size;
    private final Map<CallKey, Arrival> waiting = new LinkedHashMap<>();
    private final Backpressure backpressure;
    private final SingleFile watchedWrites;
    private final SingleFile largeCloses;
    private final List<Map<CallKey, Arrival>> places;
    private @Nullable Command inLog;

    /** The number of pieces that were proposed, and of those that had no events to deliver. The second gives each change its turn. */
    private long proposed;

    private long changes;
    private int unfinished;
    private boolean wasDelivering;

    /** Whether {@link #afterCalls} has to look for the next piece. The calls that have waited go first, since a piece may hold them back again. */
    private boolean isDue;

    /** The waiting calls that the current look has not come to. */
    private Iterator<CallKey> toExamine = Collections.emptyIterator();

    /** {@code size}: see {@link Command.Continue#pieceSize}. */
    Pieces(StateMachine state, DutyHost host, Proposals proposals, int size, Predicate<CallKey> isInLog) {
        this.state = state;
        this.host = host;
        this.proposals = proposals;
        this.size = size;
        this.backpressure = new Backpressure(state);
        this.watchedWrites = new SingleFile(isInLog, backpressure::isBusy);
        this.largeCloses = new SingleFile(isInLog, () -> state.unfinished().endedSessions() >= MOST_ENDED);
        this.places = List.of(waiting, watchedWrites.waiting(), largeCloses.waiting());
    }

    /** Called when this replica starts to serve as leader. */
    void start() {
        wasDelivering = state.unfinished().isDelivering();
        tick();
    }

    /** Proposes the next piece, if there is one. Even a small cell gets a size, because only a piece makes the grants that a command has left. */
    void tick() {
        if (inLog != null || isDue) {
            return;
        }
        Unfinished work = state.unfinished();
        boolean needsSize = work.pieceSize() != size && host.has(Feature.PIECES);
        Command next = needsSize ? new Command.Continue(size, 0) : work.next(changes);
        if (next != null && proposals.propose(next)) {
            inLog = next;
            proposed++;
        }
    }

    /** Whether an applied command is the piece that this class has proposed. */
    boolean isOwn(Command command) {
        return inLog != null && inLog.equals(command);
    }

    /** Called after each applied command. Returns calls that need not wait any longer. */
    List<Arrival> applied(Command command, Applied applied) {
        boolean looks = isOwn(command) && proposed % LOOK_EVERY == 0;
        if (!isOwn(command)) {
            backpressure.applied(
                    applied,
                    command instanceof Command.Client client && watchedWrites.hadTurn(CallKey.of(client.requestId())));
        } else {
            inLog = null;
            if (!wasDelivering) {
                changes++;
                backpressure.progressed();
            }
        }
        boolean hasDelivered = wasDelivering && !state.unfinished().isDelivering();
        wasDelivering = state.unfinished().isDelivering();
        int before = unfinished;
        unfinished = state.unfinished().count();
        isDue = unfinished > 0 && inLog == null;
        if (unfinished == 0) {
            backpressure.clear();
        }
        // To look at all waiting calls after each piece would take longer than the piece.
        boolean hasEnded = unfinished < before || hasDelivered;
        if (waiting.isEmpty() || !(hasEnded || (!toExamine.hasNext() && (unfinished == 0 || looks)))) {
            return List.of();
        }
        toExamine = List.copyOf(waiting.keySet()).iterator();
        return examine();
    }

    private List<Arrival> examine() {
        List<Arrival> ready = new ArrayList<>();
        for (int left = Backlog.AT_ONCE; left > 0 && toExamine.hasNext(); left--) {
            CallKey key = toExamine.next();
            Arrival next = waiting.get(key);
            if (next != null && !state.holdsBack(next.call())) {
                waiting.remove(key);
                ready.add(next);
            }
        }
        return ready;
    }

    /** Called once in each step. Returns further calls that need not wait any longer. */
    List<Arrival> moreReady() {
        if (!hasLeftWork()) {
            return List.of();
        }
        List<Arrival> ready = examine();
        Stream.of(watchedWrites, largeCloses).filter(SingleFile::hasNext).forEach(each -> ready.add(each.next()));
        return ready;
    }

    /** Called once the calls of {@link #moreReady} are admitted. */
    void afterCalls() {
        if (isDue) {
            isDue = false;
            tick();
        }
    }

    boolean hasLeftWork() {
        return isDue || toExamine.hasNext() || watchedWrites.hasNext() || largeCloses.hasNext();
    }

    /** Keeps the call if it has to wait. Returns whether it has to. */
    boolean holdsBack(Arrival arrival) {
        Request request = arrival.call().request();
        CallKey key = CallKey.of(arrival.requestId());
        if (request instanceof Request.CloseSession close && isLarge(close) && !largeCloses.takesTurn(key)) {
            keep(largeCloses.waiting(), arrival, "the ends of other large sessions");
        } else if (backpressure.slows(request) && !watchedWrites.takesTurn(key)) {
            keep(watchedWrites.waiting(), arrival, "the delivery of earlier events to many watchers");
        } else if (state.holdsBack(arrival.call())) {
            keep(waiting, arrival, "the end of a large change of these nodes, which goes on");
        } else {
            return false;
        }
        return true;
    }

    private boolean isLarge(Request.CloseSession close) {
        return close.afterMs() == 0 && state.unfinished().isLarge(close.session());
    }

    private void keep(Map<CallKey, Arrival> place, Arrival arrival, String awaited) {
        if (place.size() < MOST_WAITING) {
            // Note it now: after a long wait, the cell may have forgotten which calls it has executed.
            boolean isNew = arrival.isNew() || state.isNew(arrival.requestId());
            place.put(
                    CallKey.of(arrival.requestId()),
                    new Arrival(arrival.requestId(), arrival.call(), arrival.waitEndNanos(), isNew));
            host.delayed(arrival.requestId(), awaited);
        }
    }

    /** The locks that waiting calls ask for, with their sessions. */
    Set<AskedLock> askedLocks() {
        Set<AskedLock> asked = new HashSet<>();
        for (Map<CallKey, Arrival> place : places) {
            for (Arrival each : place.values()) {
                if (each.call().request() instanceof Request.Acquire acquire) {
                    asked.add(new AskedLock(acquire.name(), each.call().session()));
                }
            }
        }
        return asked;
    }

    boolean isWaiting(CallKey key) {
        return placeOf(key) != null;
    }

    /** Removes and returns a waiting call, or returns null if it is not here. */
    @Nullable
    Arrival remove(CallKey key) {
        Map<CallKey, Arrival> place = placeOf(key);
        return place == null ? null : place.remove(key);
    }

    private @Nullable Map<CallKey, Arrival> placeOf(CallKey key) {
        for (Map<CallKey, Arrival> place : places) {
            if (!place.isEmpty() && place.containsKey(key)) {
                return place;
            }
        }
        return null;
    }

    void removeIf(Predicate<CallKey> isGone) {
        places.forEach(place -> place.keySet().removeIf(isGone));
    }

    void clear() {
        places.forEach(Map::clear);
        backpressure.clear();
        isDue = false;
        inLog = null;
        toExamine = Collections.emptyIterator();
    }
}
