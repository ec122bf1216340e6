package io.lockservice.cell.write;

import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.check.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out whether a wait would close a cycle of actors that wait for each other. An actor waits for the holders of a lock and
 * for earlier queue entries, unless both want the lock shared. Actors of one session are independent: one may continue while
 * another waits.
 */
public final class WaitCycle {
    /** This limit changes no result, only which search finds it. */
    private static final int MAX_LOOKED_BACK = 1_000;

    private final State state;

    /** How the search reached each actor: it blocks {@code waiting}, which waits for the lock of {@code name}. */
    private final Map<Actor, Reached> reached = new HashMap<>();

    /** How many queue entries have been examined, by lock and mode. So each entry is examined at most twice. */
    private final Map<Looked, Integer> lookedAt = new HashMap<>();

    /** The locks that each actor of a session waits for, by session. */
    private final Map<String, Map<Actor, List<Name>>> waits = new HashMap<>();

    private final ArrayDeque<Actor> toDo = new ArrayDeque<>();

    /** An actor of a session. The empty name stands for all callers that named none. */
    private record Actor(String session, String name) {}

    private record Reached(Actor waiting, Name name) {}

    private record Looked(Name name, LockMode mode) {}

    public WaitCycle(State state) {
        this.state = state;
    }

    /**
     * The cycle that {@code wanted} would close after the first {@code before} entries in the queue of {@code name}, its own
     * session first; empty if there is none.
     */
    public List<Problem.Waiting> closedBy(Name name, Lock.Waiting wanted, int before) {
        if (!mayBeWaitedFor(wanted.session(), state.namespace().at(name).lock())) {
            return List.of();
        }
        Actor asking = new Actor(wanted.session(), wanted.actor());
        block(name, state.namespace().at(name).lock(), wanted, before);
        while (!toDo.isEmpty()) {
            Actor actor = toDo.remove();
            if (actor.equals(asking)) {
                return path(actor);
            }
            for (Name waitsFor : waitsOf(actor)) {
                Lock other = state.namespace().at(waitsFor).lock();
                int place = placeIn(other, actor.session());
                block(waitsFor, other, other.queue().get(place), place);
            }
        }
        return List.of();
    }

    private List<Name> waitsOf(Actor actor) {
        return waits.computeIfAbsent(actor.session(), session -> {
                    Map<Actor, List<Name>> found = new HashMap<>();
                    for (Name name : state.sessions().of(session).waiting()) {
                        Lock lock = state.namespace().at(name).lock();
                        String who = lock.queue().get(placeIn(lock, session)).actor();
                        found.computeIfAbsent(new Actor(session, who), _ -> new ArrayList<>())
                                .add(name);
                    }
                    return found;
                })
                .getOrDefault(actor, List.of());
    }

    /**
     * Whether a holder or waiter of {@code lock} may wait for the session, directly or through others. If not, there is no cycle. Few wait behind a
     * session, so this search backwards is short even if the lock is crowded. It gives up if it is not.
     */
    private boolean mayBeWaitedFor(String session, Lock lock) {
        SessionResources resources = state.sessions().of(session);
        if (resources.held().isEmpty() && resources.waiting().isEmpty()) {
            return false;
        }
        Set<String> found = new HashSet<>(Set.of(session));
        ArrayDeque<String> open = new ArrayDeque<>(found);
        int left = MAX_LOOKED_BACK;
        while (!open.isEmpty()) {
            String blocker = open.remove();
            for (Name name : contendedOf(blocker)) {
                Lock other = state.namespace().at(name).lock();
                Lock.Waiting own = other.placeOf(blocker);
                for (int i = own == null ? 0 : other.positionOf(own);
                        i < other.queue().size();
                        i++) {
                    String behind = other.queue().get(i).session();
                    if (--left < 0 || lock.holdOf(behind) != null || lock.placeOf(behind) != null) {
                        return true;
                    } else if (found.add(behind)) {
                        open.add(behind);
                    }
                }
            }
        }
        return false;
    }

    /** The locks that a session waits for, and those that it holds and others may wait for. */
    private List<Name> contendedOf(String session) {
        SessionResources resources = state.sessions().of(session);
        Set<Name> contended = state.namespace().contended();
        Stream<Name> held = resources.held().size() <= contended.size()
                ? resources.held().stream()
                : contended.stream().filter(resources.held()::contains);
        return Stream.concat(held, resources.waiting().stream()).toList();
    }

    private static int placeIn(Lock lock, String session) {
        return lock.positionOf(Check.present(lock.placeOf(session), "an indexed place exists")) - 1;
    }

    /** Notes which actors block {@code place}, which comes after the first {@code before} queue entries. */
    private void block(Name name, Lock lock, Lock.Waiting place, int before) {
        Integer seen = lookedAt.get(new Looked(name, place.mode()));
        if (seen == null) {
            for (Lock.Hold hold : lock.holders()) {
                blocked(place, new Actor(hold.session(), hold.actor()), hold.mode(), name);
            }
        }
        for (int i = seen == null ? 0 : seen; i < before; i++) {
            Lock.Waiting other = lock.queue().get(i);
            blocked(place, new Actor(other.session(), other.actor()), other.mode(), name);
        }
        lookedAt.merge(new Looked(name, place.mode()), before, Math::max);
    }

    private void blocked(Lock.Waiting place, Actor by, LockMode mode, Name name) {
        Actor waiting = new Actor(place.session(), place.actor());
        // A session that has ended is about to lose what it has.
        if (!place.mode().isCompatibleWith(mode)
                && state.sessions().isAlive(by.session())
                && reached.putIfAbsent(by, new Reached(waiting, name)) == null) {
            toDo.add(by);
        }
    }

    /** The way back from {@code actor} to itself. */
    private List<Problem.Waiting> path(Actor actor) {
        List<Problem.Waiting> backwards = new ArrayList<>();
        Actor at = actor;
        do {
            Reached how = reached.get(at);
            if (how == null) {
                break;
            }
            at = how.waiting();
            backwards.add(new Problem.Waiting(
                    at.session(),
                    state.sessions().clientOf(at.session()),
                    how.name().path()));
        } while (!at.equals(actor));
        Collections.reverse(backwards);
        return List.copyOf(backwards);
    }
}
