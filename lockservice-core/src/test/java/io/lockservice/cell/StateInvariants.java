package io.lockservice.cell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.history.History;
import io.lockservice.cell.history.HistoryRules;
import io.lockservice.cell.history.NodeVersion;
import io.lockservice.cell.history.PastVersion;
import io.lockservice.cell.state.State;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.Lock;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.cell.table.Totals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the invariants of the state. They must hold after every command. */
final class StateInvariants {
    private final State state;

    private StateInvariants(State state) {
        this.state = state;
    }

    static void check(StateMachine machine) {
        StateInvariants invariants = new StateInvariants(machine.state());
        Set<Long> tokens = new HashSet<>();
        for (Node node : machine.state().namespace().nodes()) {
            invariants.checkPlaceInTree(node);
            invariants.checkLock(node);
            node.lock().holders().forEach(hold -> assertTrue(tokens.add(hold.token()), "one token, two grants"));
        }
        assertTrue(tokens.stream().allMatch(token -> token <= machine.lastToken()), "a token from the future");
        invariants.checkChildCounts();
        invariants.checkIndexes();
        invariants.checkTotals();
        invariants.checkHistory();
        for (Handle handle : machine.state().handles().all()) {
            String session = handle.id().session();
            assertTrue(machine.isAlive(session), () -> "a handle of an ended session: " + handle);
            assertEquals(handle, machine.state().handles().find(handle.id()));
        }
    }

    private void checkPlaceInTree(Node node) {
        Name above = node.name().parent();
        if (above != null) {
            Node parent = state.namespace().find(above);
            assertNotNull(parent, () -> "no directory above " + node.name());
            assertTrue(
                    parent.isDirectory() || parent.owner() == null || parent.stay() == Node.Stay.EPHEMERAL_CONTENT,
                    () -> "a file with an owner above " + node.name());
            assertTrue(
                    parent.stay() != Node.Stay.FOR_LOCKS || isForLocks(node),
                    () -> "it would go with the locks beside it: " + node.name());
        }
        if (node.owner() != null) {
            assertTrue(state.sessions().isAlive(node.owner()), () -> "its owner is gone: " + node.name());
        }
        boolean kept = state.handles().isOpen(node)
                || node.childCount() > 0
                || (node.isKeptByLock() && node.lock().isInUse());
        if (node.ephemeral() && node.owner() == null) {
            assertTrue(kept, () -> "nobody owns it, has it open or uses it any more: " + node.name());
        }
    }

    /** A directory for locks, or a file that is there for its lock or the locks below it. */
    private static boolean isForLocks(Node node) {
        return node.isDirectory() ? node.stay() == Node.Stay.FOR_LOCKS : node.ephemeral() && node.owner() == null;
    }

    private void checkLock(Node node) {
        Lock lock = node.lock();
        long exclusive = lock.holders().stream()
                .filter(hold -> hold.mode() == LockMode.EXCLUSIVE)
                .count();
        assertTrue(
                exclusive == 0 || lock.holders().size() == 1,
                () -> "an exclusive holder is not alone: " + node.name() + lock);
        // A shared holder that reclaims its lock leaves the grants beside it to a chunk.
        assertFalse(
                lock.grantsNext() && lock.isFree(),
                () -> "the head of the queue could be granted: " + node.name() + lock);
        Set<String> sessions = new HashSet<>();
        lock.holders().forEach(hold -> assertTrue(sessions.add(hold.session()), "two holds of one session"));
        lock.queue().forEach(place -> assertTrue(sessions.add(place.session()), "hold and place of one session"));
        sessions.forEach(id -> assertTrue(state.sessions().isAlive(id), () -> "an ended session has " + node.name()));
        List<Long> tickets = lock.queue().stream().map(Lock.Waiting::ticket).toList();
        assertEquals(tickets.stream().sorted().toList(), tickets, "the queue is in the order of tickets");
    }

    private void checkChildCounts() {
        Map<Name, Integer> counted = new TreeMap<>();
        for (Node node : state.namespace().nodes()) {
            Name above = node.name().parent();
            if (above != null) {
                counted.merge(above, 1, Integer::sum);
            }
        }
        for (Node node : state.namespace().nodes()) {
            assertEquals(counted.getOrDefault(node.name(), 0), node.childCount(), () -> "children of " + node.name());
            assertEquals(
                    node.childCount(),
                    state.namespace().children(node.name(), "", 1_000).size());
        }
    }

    /** The indexes equal those computed from all nodes. */
    private void checkIndexes() {
        Map<String, Set<Name>> held = new TreeMap<>();
        Map<String, Set<Name>> waiting = new TreeMap<>();
        Map<String, Set<Name>> ephemerals = new TreeMap<>();
        List<Name> locks = new ArrayList<>();
        for (Node node : state.namespace().nodes()) {
            node.lock().holders().forEach(hold -> add(held, hold.session(), node));
            node.lock().queue().forEach(place -> add(waiting, place.session(), node));
            if (node.owner() != null) {
                add(ephemerals, node.owner(), node);
            }
            if (node.lock().isInUse()) {
                locks.add(node.name());
            }
        }
        for (Session session : state.sessions().all()) {
            SessionResources resources = state.sessions().of(session.id());
            assertEquals(held.getOrDefault(session.id(), Set.of()), resources.held());
            assertEquals(waiting.getOrDefault(session.id(), Set.of()), resources.waiting());
            assertEquals(ephemerals.getOrDefault(session.id(), Set.of()), resources.ephemerals());
        }
        assertEquals(
                locks, state.namespace().locksInUse(TestCell.name(""), null).toList());
        assertEquals(locks.size(), state.namespace().lockCount());
    }

    /** What the creators have, counted again. */
    private void checkTotals() {
        Map<String, List<Node>> created = new TreeMap<>();
        for (Node node : state.namespace().nodes()) {
            created.computeIfAbsent(node.creator(), creator -> new ArrayList<>())
                    .add(node);
        }
        created.remove(SessionOwner.ANONYMOUS);
        Totals totals = state.namespace().totals();
        created.forEach((creator, nodes) -> {
            assertEquals(nodes.size(), totals.nodesOf(creator));
            assertEquals(
                    nodes.stream().mapToLong(node -> node.content().length()).sum(), totals.contentBytesOf(creator));
        });
    }

    /** The versions of a name have no gap, and each differs from the next. The history is bounded by the heap and the nodes. */
    private void checkHistory() {
        History history = state.history();
        long heapBytes = 0;
        long contentBytes = 0;
        for (PastVersion past : history.versions().byAge().values()) {
            NodeVersion next = history.after(past);
            assertEquals(history.until(past), next.since(), past::toString);
            assertFalse(past.version().isSameAs(next), past::toString);
            assertTrue(
                    HistoryRules.canKeep(past.name()) && past.until().revision() <= state.revision(), past::toString);
            heapBytes += past.heapBytes();
            contentBytes += past.version().content().length();
        }
        assertEquals(heapBytes, history.versions().heapBytes());
        assertEquals(contentBytes, history.versions().contentBytes());
        assertTrue(
                state.heapLimit().bytes() == 0 || heapBytes <= state.heapLimit().bytes() / 8, "too many versions");
        history.chunks()
                .all()
                .forEach(each -> assertTrue(
                        each.end() != null
                                && !history.versions()
                                        .replacedIn(each.revision())
                                        .isEmpty(),
                        each::toString));
        history.horizons()
                .all()
                .forEach(each -> assertTrue(
                        state.namespace().find(each.node()) != null
                                || !history.versions().of(each.node()).isEmpty(),
                        each::toString));
    }

    private static void add(Map<String, Set<Name>> index, String session, Node node) {
        index.computeIfAbsent(session, id -> new TreeSet<>()).add(node.name());
    }
}
