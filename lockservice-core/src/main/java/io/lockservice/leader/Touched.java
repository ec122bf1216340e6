package io.lockservice.leader;

import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Request;
import io.lockservice.api.Stat;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.table.AclRules;
import io.lockservice.cell.table.Span;
import io.lockservice.check.Check;
import io.lockservice.check.InvariantViolation;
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
 * it valid after all, no client has copies of the nodes that both commands touch.
 */
final class Touched {
    private final StateMachine state;
    private final Copies copies;
    private final Set<Part> parts = new LinkedHashSet<>();
    private final List<Search> searches = new ArrayList<>();
    private final Set<Name> roots = new LinkedHashSet<>();
    private boolean endsSessions;

    private boolean choosesNames;

    /**
     * One of the two results that a client can read and cache for a node: the node itself, even if it does not exist,
     * or the list of its children with their stats.
     */
    record Part(Name name, boolean children) implements Comparable<Part> {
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
     * Stands for more nodes than one step can visit: those at or below {@code top} that {@code mayChange} selects. No client gets further copies of
     * them, so those that exist are all that matter.
     */
    record Search(Name top, Predicate<Name> mayChange) {}

    private Touched(StateMachine state, Copies copies) {
        this.copies = copies;
        this.state = state;
    }

    /** What a client's write touches. {@code session} is the session of the call, or null if it has none. */
    static Touched by(Request.Write request, @Nullable String session, StateMachine state, Copies copies) {
        Touched touched = new Touched(state, copies);
        touched.add(request, session);
        return touched;
    }

    /** What a change to the lock of a node touches. */
    static Touched byLockOf(Name name, StateMachine state, Copies copies) {
        Touched touched = new Touched(state, copies);
        touched.node(name, false);
        return touched;
    }

    /** What the removal of a node without children touches. */
    static Touched byRemovalOf(Name name, StateMachine state, Copies copies) {
        Touched touched = new Touched(state, copies);
        touched.node(name, true);
        return touched;
    }

    /** What the end of a session touches. */
    static Touched byEndOf(String session, StateMachine state, Copies copies) {
        Touched touched = new Touched(state, copies);
        touched.end(session);
        return touched;
    }

    private void add(Request.Write request, @Nullable String session) {
        if (request instanceof Request.OfNode of && isRefused(request, session)) {
            roots.add(of.name());
        } else if (request instanceof Request.Transaction transaction) {
            transaction.operations().forEach(each -> {
                if (each instanceof Request.Write write) {
                    add(write, session);
                }
            });
        } else if (request instanceof Request.Edit edit) {
            Name parent = edit.name().parent();
            if (edit instanceof Request.CreateFile create && create.sequential() && parent != null) {
                // The name is not known yet, and a client may have a copy that says that no node has it.
                node(parent, false);
                directories(parent);
                copies.absentIn(create.name()).forEach(this::both);
                choosesNames = true;
            } else {
                node(edit.name(), false);
            }
        } else if (request instanceof Request.DeleteNode delete) {
            node(delete.name(), true);
            tree(delete, delete.name());
        } else if (request instanceof Request.SetAcl set) {
            node(set.name(), false);
            madePermanent(set.name());
            tree(set, set.name());
        } else if (request instanceof Request.SetAclRule set) {
            Name home = AclRules.homeOf(set.rule().name());
            node(home, false);
            madePermanent(home);
            tree(set, home);
        } else if (request instanceof Request.OpenHandle open) {
            // It closes a handle that has the same id.
            Name before = state.nameOf(open.handle());
            if (before != null) {
                closed(before);
            }
            if (open.create() != null) {
                roots.add(open.name());
            }
            Stat stat = state.stat(open.name());
            if (open.create() != null && (stat == null || stat.ephemeral())) {
                node(open.name(), true);
            }
        } else if (request instanceof Request.CloseHandle close) {
            Name name = state.nameOf(close.handle());
            if (name == null) {
                // A pending command may open the handle.
                endsSessions = true;
            } else {
                closed(name);
            }
        } else if (request instanceof Request.CloseSession close) {
            if (close.afterMs() == 0) {
                end(close.session());
            }
        } else if (request instanceof Request.Acquire
                || request instanceof Request.Release
                || request instanceof Request.ForceRelease
                || request instanceof Request.WriteFile
                || request instanceof Request.Register
                || request instanceof Request.MakeDirectory) {
            node(((Request.OfNode) request).name(), false);
        } else if (!(request instanceof Request.OpenSession
                || request instanceof Request.CloseCell
                || request instanceof Request.RemoveAclRule)) {
            throw new InvariantViolation(Check.noCaseFor(request));
        }
    }

    private boolean isRefused(Request request, @Nullable String session) {
        if (request instanceof Request.Acquire acquire) {
            return session != null && state.acquiresNothing(acquire, session);
        } else if (request instanceof Request.WriteFile write) {
            // A write takes a directory that is only there for locks as a file, which has another version.
            Stat stat = state.stat(write.name());
            boolean mayBeForLocks = stat != null && stat.ephemeral() && stat.kind() == NodeKind.DIRECTORY;
            return !mayBeForLocks && !state.isAsExpected(write.name(), write.condition());
        }
        return request instanceof Request.DeleteNode delete && !state.isAsExpected(delete.name(), delete.condition());
    }

    private void tree(Request request, Name top) {
        if (Span.of(request) == null) {
            return;
        }
        Span span = Span.below(top);
        if (state.unfinished().isLarge(span)) {
            searches.add(new Search(top, name -> true));
        } else {
            state.subtree(top).forEach(this::both);
        }
    }

    /** An ACL or a rule can make all directories above its node permanent, also those beyond one that is permanent already. */
    private void madePermanent(Name name) {
        for (Name at = name.parent(); at != null; at = at.parent()) {
            Stat stat = state.stat(at);
            if (stat != null && stat.ephemeral()) {
                node(at, false);
            }
        }
    }

    private void end(String session) {
        endsSessions = true;
        if (state.unfinished().isLarge(session)) {
            searches.add(new Search(state.root(), name -> state.unfinished().mayChangeByEndOf(session, name)));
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
        for (Name at = first; at != null; at = at.parent()) {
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
    Set<Part> parts() {
        return parts;
    }

    /** The nodes that may change besides those in {@link #parts}. */
    List<Search> searches() {
        return searches;
    }

    boolean isLarge() {
        return !searches.isEmpty();
    }

    /** Whether the cell chooses the name of a node, so that the writer cannot know which of its own copies to drop. */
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
