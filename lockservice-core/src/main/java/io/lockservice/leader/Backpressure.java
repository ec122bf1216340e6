package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.Unfinished;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.table.Span;
import java.util.TreeSet;

/**
 * Slows down the writes that add events faster than the cell delivers them. No piece takes anything from an ended session while events are
 * queued, so such writes could stop that work for good.
 *
 * <p>The estimate of a write's watchers misses some. So this class looks at what each command has really left in the queue. If that is a
 * surprise, later writes to the same watched nodes go one at a time too, until all work is done. Other writes do not wait.
 */
final class Backpressure {
    private final StateMachine state;

    /** The watched nodes of the commands that have made the queue longer without their turn. */
    private final TreeSet<Name> watched = new TreeSet<>();

    /** Whether a write has made the queue longer since a piece last found it empty. */
    private boolean owesPiece;

    Backpressure(StateMachine state) {
        this.state = state;
    }

    /** Called after each command that is no piece. */
    void applied(Applied applied, boolean hadTurn) {
        Unfinished work = state.unfinished();
        if (!work.hasLeftEvents(applied)) {
            return;
        }
        owesPiece = true;
        if (!hadTurn) {
            for (Event event : applied.events()) {
                watched.addAll(work.watchedNodesOf(event));
            }
        }
    }

    /** Called after a piece that had no events to deliver, and so has changed nodes. */
    void progressed() {
        owesPiece = false;
    }

    /** Whether the request has to wait for its turn. */
    boolean slows(Request request) {
        return state.unfinished().hasManyWatchers(request) || (!watched.isEmpty() && reachesWatched(request));
    }

    /** Whether no such request may have its turn now. */
    boolean isBusy() {
        Unfinished work = state.unfinished();
        return work.isDelivering() || (owesPiece && work.changeCount() > 0);
    }

    private boolean reachesWatched(Request request) {
        if (request instanceof Request.Transaction all) {
            return all.operations().anyMatch(this::reachesWatched);
        } else if (request instanceof Request.OpenHandle open) {
            return open.create() != null && reachesWatched(open.name());
        }
        Span span = Span.of(request);
        return (span != null && (span.coversAny(watched) || reachesWatched(span.top())))
                || (request instanceof Request.Write
                        && request instanceof Request.OfNode of
                        && reachesWatched(of.name()));
    }

    /** A write can create or remove the directories above its node, up to the first permanent one. */
    private boolean reachesWatched(Name name) {
        for (Name at = name; at != null; at = at.parent()) {
            if (watched.contains(at)) {
                return true;
            }
            Stat stat = at.equals(name) ? null : state.stat(at);
            if (stat != null && !stat.ephemeral()) {
                break;
            }
        }
        return false;
    }

    /** Called when no work is left. */
    void clear() {
        watched.clear();
        owesPiece = false;
    }
}
