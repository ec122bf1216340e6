package io.lockservice.cell.state;

import io.lockservice.api.ClientCall;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.SessionOwner;
import io.lockservice.cell.repeat.KeyOutcomes;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Session;
import io.lockservice.cell.table.SessionResources;
import io.lockservice.cell.table.Table;
import io.lockservice.cell.table.Totals;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** How much of the cell is in use, for quotas. A view of the current state: do not keep it. */
public final class Usage {
    private final State state;
    private final KeyOutcomes keys;
    private final List<Table> tables;

    public Usage(State state, KeyOutcomes keys, List<Table> tables) {
        this.tables = tables;
        this.state = state;
        this.keys = keys;
    }

    /** The number of files and directories. */
    public int nodes() {
        return state.namespace().size();
    }

    /** The length of all contents, and what is at and below each directory that has a quota. */
    public Totals totals() {
        return state.namespace().totals();
    }

    /** The length of a node's content, or -1 if there is no such node. */
    public int contentBytes(Name name) {
        Node node = state.namespace().find(name);
        return node == null ? -1 : node.content().length();
    }

    /** The {@link Node#creator} of a node that exists. */
    public String creatorOf(Name name) {
        return state.namespace().at(name).creator();
    }

    /** The root directory. */
    public Name root() {
        return state.namespace().root();
    }

    /** Up to {@code limit} children of a directory, which need not exist, after the one with the last component {@code after}. */
    public List<Name> children(Name directory, String after, int limit) {
        return state.namespace().children(directory, after, limit).stream()
                .map(Node::name)
                .toList();
    }

    /** Up to {@code limit} sessions, after the one with the id {@code after}. */
    public List<Session> sessions(String after, int limit) {
        List<Session> some = new ArrayList<>();
        Iterator<Session> all = state.sessions().after(after).values().iterator();
        while (some.size() < limit && all.hasNext()) {
            some.add(all.next());
        }
        return some;
    }

    /** Each {@link SessionOwner} that has nodes or sessions. */
    public Set<String> owners() {
        Set<String> owners = new TreeSet<>(totals().creators());
        owners.addAll(state.sessions().owners());
        return owners;
    }

    /** Whose share of the heap a call takes, see {@link KeyOutcomes.Scope#owner}. */
    public static String ownerOf(ClientCall call) {
        return KeyOutcomes.Scope.of(call.session(), ClientCall.nameOf(call.principal()))
                .owner();
    }

    /** The heap that the state counts for an owner's nodes, locks, sessions, handles and outcomes. 0 for all anonymous callers together. */
    public long heapBytesOf(String owner) {
        return owner.isEmpty()
                ? 0
                : tables.stream().mapToLong(table -> table.heapBytesOf(owner)).sum();
    }

    /** The heap that the kept outcomes of an owner take. 0 for all anonymous callers together. */
    public long outcomeBytesOf(String owner) {
        return owner.isEmpty() ? 0 : keys.heapBytesOf(owner);
    }

    /** The heap that the large kept outcomes of the caller take. 0 for all anonymous callers together. */
    public long largeOutcomeBytesOf(ClientCall call) {
        String owner = ownerOf(call);
        return owner.isEmpty() ? 0 : keys.largeBytesOf(owner);
    }

    /** The number of sessions of a {@link SessionOwner}. */
    public int sessionsOf(String owner) {
        return state.sessions().countOf(owner);
    }

    /** Up to {@code limit} locks that a session waits for. */
    public List<Name> awaitedBy(String session, int limit) {
        return state.sessions().of(session).waiting().stream().limit(limit).toList();
    }

    /** Whether a request for the lock would have to wait now. */
    public boolean mayMakeWait(Name name, LockMode mode) {
        Node node = state.namespace().find(name);
        return node != null && !node.lock().grantsAtOnce(mode);
    }

    public boolean hasOrAwaitsLock(String session, Name name) {
        return state.sessions().of(session).hasOrAwaitsLock(name);
    }

    /** The number of locks that a session holds or waits for. */
    public int locksOf(String session) {
        SessionResources resources = state.sessions().of(session);
        return resources.held().size() + resources.waiting().size();
    }

    /** The number of handles that a session has open. */
    public int handlesOf(String session) {
        return state.handles().countOf(session);
    }

    /** The number of sessions that wait for a lock. */
    public int waitersOf(Name name) {
        Node node = state.namespace().find(name);
        return node == null ? 0 : node.lock().queue().size();
    }

    public boolean isLockInUse(Name name) {
        Node node = state.namespace().find(name);
        return node != null && node.lock().isInUse();
    }
}
