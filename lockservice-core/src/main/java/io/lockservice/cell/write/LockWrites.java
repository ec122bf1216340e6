package io.lockservice.cell.write;

import io.lockservice.api.InvalidSequencer;
import io.lockservice.api.LockCreation;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.Sequencer;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.event.Event;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.state.Change;
import io.lockservice.cell.state.Elapsed;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.wire.Feature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Acquires and releases locks, and manages the queues (Burrows, section 2.4). */
final class LockWrites {
    private static final String GIVEN_UP = "the place in the queue was given up; ask again to wait anew";

    private final State state;

    LockWrites(State state) {
        this.state = state;
    }

    /** {@code actor} is who within the session asks, such as a thread; empty if the session is a single actor. */
    Reply acquire(Request.Acquire request, String session, String actor, Change change) {
        Name name = request.name();
        Lock.Waiting wanted = new Lock.Waiting(
                session,
                request.mode(),
                0,
                request.note(),
                request.keepPlace() ? Lock.Waiting.KEPT : request.waitMs(),
                request.lockDelayMs(),
                actor);
        Node node = state.namespace().find(name);
        if (node == null) {
            return acquireNew(request, wanted, change);
        }
        Lock.Hold own =
                state.sessions().of(session).held().contains(name) ? node.lock().holdOf(session) : null;
        if (own != null) {
            return own.mode() == request.mode()
                    ? new Reply.Granted(node.grant(own), -1)
                    : refuse(
                            wanted,
                            name,
                            "this session holds the lock in the other mode; release it first, then ask again",
                            change);
        }
        Lock.Delay reclaimed = request.reclaim() == null ? null : reclaimable(node, session, request.reclaim(), change);
        if (reclaimed != null
                && reclaimed.mode() == request.mode()
                && node.lock().isCompatible(request.mode())) {
            return reclaim(name, reclaimed, wanted, change);
        }
        return acquireFree(request, wanted, change);
    }

    /** The lock-delay of the hold that {@code sequencer} describes; null if it is not this client's. */
    private Lock.@Nullable Delay reclaimable(Node node, String session, Sequencer sequencer, Change change) {
        Lock.Delay delay = node.lock().delayOf(sequencer.token());
        String named = state.sessions().clientOf(session);
        String client = Feature.OWNERS.isIn(change.rules()) ? SessionOwner.client(session, named) : named;
        boolean fits = delay != null
                && !named.isEmpty()
                && client.equals(delay.client())
                && node.name().path().equals(sequencer.name())
                && node.instance() == sequencer.instance()
                && delay.mode() == sequencer.mode()
                && delay.generation() == sequencer.lockGeneration();
        return fits ? delay : null;
    }

    /**
     * Gives the lock back to the client whose session expired. The lock-delay only protects others from late requests
     * of the old session, which this client knows about.
     */
    private Reply reclaim(Name name, Lock.Delay delay, Lock.Waiting wanted, Change change) {
        state.endDelay(name, delay, change);
        Lock.Waiting place =
                placeOf(name, wanted.session(), state.namespace().at(name).lock());
        if (place != null) {
            state.leaveQueue(name, place, change);
        }
        return new Reply.Granted(
                state.grant(name, place == null ? wanted : wanted.withTicket(place.ticket()), change), -1);
    }

    private Reply acquireNew(Request.Acquire request, Lock.Waiting wanted, Change change) {
        Name name = request.name();
        if (request.create() == LockCreation.NEVER) {
            return new Reply.Failed(Problem.noSuchNode(name));
        }
        Problem obstacle = state.whyNoLock(name, change);
        if (obstacle != null) {
            return new Reply.Failed(obstacle);
        }
        boolean ephemeral = request.create() == LockCreation.EPHEMERAL;
        if (ephemeral && Feature.ACTORS.isIn(change.rules())) {
            state.createLockDirectories(name, change);
        } else {
            state.createParents(name, change);
        }
        state.create(name, instance -> Node.lockFile(name, ephemeral, instance), change);
        return new Reply.Granted(state.grant(name, wanted, change), -1);
    }

    /** The node exists and the session does not hold its lock, but may be in the queue. */
    private Reply acquireFree(Request.Acquire request, Lock.Waiting wanted, Change change) {
        Name name = request.name();
        boolean waits = request.waitMs() > 0 || request.keepPlace();
        Lock lock = state.namespace().at(name).lock();
        Lock.Waiting place = placeOf(name, wanted.session(), lock);
        if (place != null) {
            if (waits && place.mode() == wanted.mode()) {
                List<Problem.Waiting> cycle = place.actor().equals(wanted.actor())
                        ? List.of()
                        : new WaitCycle(state).closedBy(name, wanted, lock.positionOf(place) - 1);
                if (!cycle.isEmpty()) {
                    return deadlock(wanted, name, cycle, change);
                }
                state.waitAnew(name, place, wanted, change);
                return new Reply.Queued(lock.positionOf(place));
            }
            state.giveUp(name, place, GIVEN_UP, change);
        }
        if (state.namespace().at(name).lock().grantsAtOnce(wanted.mode())) {
            return new Reply.Granted(state.grant(name, wanted, change), -1);
        }
        if (waits) {
            int before = state.namespace().at(name).lock().queue().size();
            List<Problem.Waiting> cycle = new WaitCycle(state).closedBy(name, wanted, before);
            if (!cycle.isEmpty()) {
                return deadlock(wanted, name, cycle, change);
            }
            Lock.Waiting taken = state.enqueue(name, wanted, change);
            return new Reply.Queued(state.namespace().at(name).lock().positionOf(taken));
        }
        return refuse(wanted, name, "others hold the lock; wait for it with waitMs, or ask again later", change);
    }

    private static Reply deadlock(Lock.Waiting wanted, Name name, List<Problem.Waiting> cycle, Change change) {
        change.event(Event.Type.LOCK_REQUESTED, name, wanted.session(), 0);
        return new Reply.Failed(new Problem(
                ProblemCode.DEADLOCK,
                "this session would wait for one that waits, over " + cycle.size()
                        + " locks, for this one; release what it holds, or take locks always in the same order",
                new Problem.Cycle(cycle)));
    }

    /** Even a refusal adds an event, so that the holders learn that another session wants the lock. */
    private Reply refuse(Lock.Waiting wanted, Name name, String detail, Change change) {
        change.event(Event.Type.LOCK_REQUESTED, name, wanted.session(), 0);
        return new Reply.Failed(state.refusal(name, wanted.mode(), detail));
    }

    Reply release(Name name, String session, Change change) {
        Node node = state.namespace().find(name);
        Lock.Hold hold = node == null ? null : node.lock().holdOf(session);
        if (hold != null) {
            state.endHold(name, hold, InvalidSequencer.RELEASED, change);
            state.settle(name, change);
            return new Reply.Released(false);
        }
        Lock.Waiting place = node == null ? null : node.lock().placeOf(session);
        if (place != null) {
            state.giveUp(name, place, GIVEN_UP, change);
            return new Reply.Released(true);
        }
        return new Reply.Failed(notHeld(name));
    }

    static Problem notHeld(Name name) {
        return new Problem(ProblemCode.NOT_HELD, "this session neither holds nor waits for the lock of '" + name + "'");
    }

    Reply forceRelease(Name name, Change change) {
        Node node = state.namespace().find(name);
        if (node == null) {
            return new Reply.Failed(Problem.noSuchNode(name));
        }
        List<Reply.Holder> holders = state.holders(node, Elapsed.UNKNOWN);
        state.loseHolds(node, InvalidSequencer.RELEASED, change);
        for (Lock.Delay delay : node.lock().delays()) {
            state.endDelay(name, delay, change);
        }
        state.settle(name, change);
        return new Reply.ForceReleased(holders);
    }

    /** Makes a chunk of the grants that earlier commands have left. */
    void grantMore(Change change) {
        int size = state.pendingWork().chunkSize();
        for (Name name : state.pendingWork().grants().limit(size).toList()) {
            state.settle(name, change);
        }
    }

    /** Ends a lock-delay that has passed, unless it has already ended. */
    void endDelay(Command.EndLockDelay command, Change change) {
        Node node = state.namespace().find(command.name());
        Lock.Delay delay = node == null ? null : node.lock().delayOf(command.token());
        if (delay != null) {
            state.endDelay(command.name(), delay, change);
            state.settle(command.name(), change);
        }
    }

    /** Removes a queue entry whose wait timed out, unless it is already gone. */
    void withdraw(Command.Withdraw command, Change change) {
        Node node = state.namespace().find(command.name());
        Lock.Waiting place = node == null ? null : node.lock().placeOf(command.session());
        if (place != null && place.ticket() == command.ticket()) {
            String detail = "others held the lock until the wait ended; ask again, or keep the place with keepPlace";
            state.giveUp(command.name(), place, detail, change);
        }
    }

    private Lock.@Nullable Waiting placeOf(Name name, String session, Lock lock) {
        return state.sessions().of(session).waiting().contains(name) ? lock.placeOf(session) : null;
    }
}
