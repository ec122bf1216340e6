package io.lockservice.leader.chunk;

import io.lockservice.api.Name;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Applied;
import io.lockservice.cell.state.PendingWork;
import io.lockservice.leader.call.PendingCall;
import io.lockservice.request.NameRange;
import io.lockservice.request.Operation;
import java.util.TreeSet;

/**
 * Slows down the writes that add events faster than the cell delivers them. No chunk takes anything from an ended session while events are
 * queued, so such writes could stop that work for good.
 *
 * <p>The estimate of a write's watchers misses some, such as those of the nodes further down in a deleted tree. So this class looks at
 * what each command has really left in the queue. If that is a surprise, later writes to the same watched nodes go one at a time too, until
 * all work is done. Other writes do not wait.
 */
final class Backpressure {
    private final StateMachine state;

    /** The watched nodes of the commands that have made the queue longer without their turn. */
    private final TreeSet<Name> watched = new TreeSet<>();

    /** Whether a write has made the queue longer since a chunk last found it empty. */
    private boolean owesChunk;

    Backpressure(StateMachine state) {
        this.state = state;
    }

    /** Called after each command that is no chunk. */
    void applied(Applied applied, boolean hadTurn) {
        PendingWork work = state.pendingWork();
        if (!work.hasLeftEvents(applied)) {
            return;
        }
        owesChunk = true;
        if (!hadTurn) {
            for (Event event : applied.events()) {
                watched.addAll(work.watchedNodesOf(event));
            }
        }
    }

    /** Called after a chunk that had no events to deliver, and so has changed nodes. */
    void progressed() {
        owesChunk = false;
    }

    /** Whether the call has to wait for its turn. */
    boolean slows(PendingCall call) {
        return state.costEstimator().hasManyWatchers(call.call().request())
                || (!watched.isEmpty() && call.footprint().any(this::reachesWatched));
    }

    /** Whether no such request may have its turn now. */
    boolean isBusy() {
        PendingWork work = state.pendingWork();
        return work.isDelivering() || (owesChunk && work.changeCount() > 0);
    }

    private boolean reachesWatched(Operation operation) {
        NameRange range = operation.range();
        return operation.changesNode()
                && (reachesWatched(operation.node()) || (range != null && range.coversAny(watched)));
    }

    /** A write can create or remove the directories above its node, up to the first permanent one. */
    private boolean reachesWatched(Name name) {
        for (Name at = name; at != null; at = at.shallowParent()) {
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
    void idle() {
        watched.clear();
        owesChunk = false;
    }
}
