package io.lockservice.leader.cache;

import io.lockservice.api.HandleId;
import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.cell.StateMachine;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.NameRange;
import io.lockservice.request.Operation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a command may change of the data that clients can read, judged by the state before it. The result may be too
 * large but never too small. If a node is created or deleted, its directory changes too, and directories above it may
 * be created or deleted as well. A command that the current state refuses changes nothing. If a pending command makes
 * it valid after all, no client has cache entries of the nodes that both commands touch.
 */
public final class WriteSet {
    private final StateMachine state;
    private final CacheEntries entries;
    private final Set<Part> parts = new LinkedHashSet<>();
    private final List<Search> searches = new ArrayList<>();
    private final Set<Name> roots = new LinkedHashSet<>();
    private boolean filesView;
    private boolean endsSessions;

    private boolean choosesNames;

    /**
     * One of the two results that a client can read and cache for a node: the node itself, even if it does not exist,
     * or the list of its children with their stats.
     */
    public record Part(Name name, boolean children) implements Comparable<Part> {
        @Override
        public int compareTo(Part other) {
            int order = name.compareTo(other.name);
            return order == 0 ? Boolean.compare(children, other.children) : order;
        }

        static List<Part> allOf(Name name) {
            return List.of(new Part(name, false), new Part(name, true));
        }
    }

    /**
     * Stands for more nodes than one step can visit: those at or below {@code top} that {@code mayChange} selects. No client gets further cache entries of
     * them, so those that exist are all that matter.
     */
    public record Search(Name top, Predicate<Name> mayChange) {}

    private WriteSet(StateMachine state, CacheEntries entries) {
        this.entries = entries;
        this.state = state;
    }

    /** What a client's write touches. {@code session} is the session of the call, or null if it has none. */
    public static WriteSet by(
            Footprint write, @Nullable String session, boolean filesView, StateMachine state, CacheEntries entries) {
        WriteSet writeSet = new WriteSet(state, entries);
        writeSet.filesView = filesView;
        write.operations().forEach(operation -> writeSet.add(operation, session));
        return writeSet;
    }

    /** What a change to the lock of a node touches. */
    public static WriteSet byLockOf(Name name, StateMachine state, CacheEntries entries) {
        WriteSet writeSet = new WriteSet(state, entries);
        writeSet.node(name, false);
        return writeSet;
    }

    /** What the removal of a node without children touches. */
    public static WriteSet byRemovalOf(Name name, StateMachine state, CacheEntries entries) {
        WriteSet writeSet = new WriteSet(state, entries);
        writeSet.node(name, true);
        return writeSet;
    }

    /** What the end of a session touches. */
    public static WriteSet byEndOf(String session, StateMachine state, CacheEntries entries) {
        WriteSet writeSet = new WriteSet(state, entries);
        writeSet.end(session);
        return writeSet;
    }

    private void add(Operation operation, @Nullable String session) {
        if (operation.changesNode() && keepsNode(operation, session)) {
            roots.add(operation.node());
        } else if (operation.changesNode() && !operation.does(Action.CREATE_NUMBERED)) {
            node(operation.node(), operation.does(Action.DELETE));
            if (operation.range() != null) {
                tree(operation.node());
            }
        }
        operation.actions().forEach(action -> addBeyondNode(action, operation));
    }

    /** Whether the operation leaves its node as it is now. */
    private boolean keepsNode(Operation operation, @Nullable String session) {
        if (operation.does(Action.LOCK)) {
            return session != null && state.acquiresNothing((Request.Acquire) operation.request(), session);
        } else if (operation.does(Action.UNLOCK)) {
            return session != null && !state.usage().hasOrAwaitsLock(session, operation.node());
        } else if (operation.does(Action.OPEN_HANDLE)) {
            Stat stat = state.stat(operation.node());
            return stat != null && !stat.ephemeral();
        }
        // The view may hide an ephemeral node without an owner from the condition.
        Stat found = filesView ? state.stat(operation.node()) : null;
        boolean mayBeHidden = found != null && found.ephemeral() && found.owner() == null;
        return !mayBeHidden && state.failsCondition(operation);
    }

    private void addBeyondNode(Action action, Operation operation) {
        switch (action) {
            case CREATE_NUMBERED -> numbered(operation.node());
            case SET_ACL -> madePermanent(operation.node());
            case OPEN_HANDLE, CLOSE_HANDLE -> closed(operation.handle(), action == Action.CLOSE_HANDLE);
            case END_SESSION -> end(operation.session());
            case CREATE,
                    CREATE_NEW,
                    CREATE_PARENTS,
                    WRITE,
                    DELETE,
                    LOCK,
                    WAIT,
                    UNLOCK,
                    UNLOCK_ALL,
                    CHANGE_RULES,
                    CHANGE_HISTORY,
                    RAISE_REVISION,
                    OPEN_SESSION,
                    END_SESSION_LATER -> {}
        }
    }

    /** The name is not known yet, and a client may have an entry that says that no node has it. */
    private void numbered(Name pattern) {
        Name parent = pattern.parent();
        if (parent != null) {
            node(parent, false);
            directories(parent);
            entries.absentIn(pattern).forEach(this::both);
            choosesNames = true;
        }
    }

    private void closed(HandleId handle, boolean isMeant) {
        Name name = state.nameOf(handle);
        if (name != null) {
            closed(name);
        } else if (isMeant) {
            // A pending command may open the handle.
            endsSessions = true;
        }
    }

    private void tree(Name top) {
        if (state.pendingWork().isLarge(NameRange.below(top))) {
            searches.add(new Search(top, _ -> true));
        } else {
            state.subtree(top).forEach(this::both);
        }
    }

    /** An ACL or a rule can make all directories above its node permanent, also those beyond one that is permanent already. */
    private void madePermanent(Name name) {
        for (Name at = name.parent(); at != null; at = at.shallowParent()) {
            Stat stat = state.stat(at);
            if (stat != null && stat.ephemeral()) {
                node(at, false);
            }
        }
    }

    private void end(String session) {
        endsSessions = true;
        if (state.pendingWork().isLarge(session)) {
            searches.add(new Search(state.root(), name -> state.pendingWork().mayChangeByEndOf(session, name)));
            return;
        }
        state.nodesOf(session).forEach(name -> node(name, true));
        state.openedBy(session).forEach(this::closed);
    }

    /** Closing a handle deletes the node only if the node is ephemeral and has no owner. */
    private void closed(Name name) {
        Stat stat = state.stat(name);
        roots.add(name);
        if (stat != null && stat.ephemeral() && stat.owner() == null) {
            node(name, true);
        }
    }

    private void node(Name name, boolean goes) {
        roots.add(name);
        both(name);
        Stat stat = state.stat(name);
        Name above = name.parent();
        if (goes || stat == null || stat.ephemeral()) {
            directories(above);
        } else if (above != null) {
            parts.add(new Part(above, true));
        }
    }

    /** Adds the directories from {@code first} up to the first permanent one. */
    private void directories(@Nullable Name first) {
        for (Name at = first; at != null; at = at.shallowParent()) {
            both(at);
            Stat stat = state.stat(at);
            if (stat != null && !stat.ephemeral()) {
                if (at.parent() != null) {
                    parts.add(new Part(at.parent(), true));
                }
                return;
            }
        }
    }

    private void both(Name name) {
        parts.addAll(Part.allOf(name));
    }

    /** The parts of nodes that may change. */
    public Set<Part> parts() {
        return parts;
    }

    /** The nodes that may change besides those in {@link #parts}. */
    public List<Search> searches() {
        return searches;
    }

    boolean isLarge() {
        return !searches.isEmpty();
    }

    /** Whether the cell chooses the name of a node, so that the writer cannot know which of its own cache entries to drop. */
    boolean choosesNames() {
        return choosesNames;
    }

    /** The nodes that the command names. By the time it is applied, it may also touch nodes above and below them. */
    Set<Name> roots() {
        return roots;
    }

    /** Whether the command ends sessions. What they will own by then is unknown, so any node may change. */
    boolean endsSessions() {
        return endsSessions;
    }

    boolean isNothing() {
        return roots.isEmpty() && !endsSessions;
    }
}
