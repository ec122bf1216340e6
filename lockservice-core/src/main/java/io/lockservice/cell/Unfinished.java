package io.lockservice.cell;

import io.lockservice.api.Name;
import io.lockservice.cell.Trees.Tree;
import io.lockservice.cell.table.EndedSessions.Ended;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.Span;
import java.util.List;
import java.util.NavigableSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The work that commands have left for later ones, because it was more than a piece: {@link Trees}, what ended sessions still have, and
 * locks that more waiters could get. {@link HeldBack} says which calls wait for it. A view of the state.
 */
public final class Unfinished {
    private final State state;

    Unfinished(State state) {
        this.state = state;
    }

    /** See {@link Command.Continue#pieceSize}. 0 while every command does all its work. */
    public int pieceSize() {
        return state.trees().pieceSize();
    }

    /** The number of trees, sessions and locks with work left. */
    public int count() {
        return pieceSize() == 0
                ? 0
                : state.trees().size()
                        + state.sessions().ended().size()
                        + state.namespace().grantable().size();
    }

    /** Whether the state is so large that a command could have more to do than a piece of this size. */
    public boolean mayExceed(int size) {
        return state.namespace().size()
                        + state.sessions().size()
                        + state.handles().size()
                > size;
    }

    /** Whether a request for this span is done in pieces. */
    public boolean isLarge(Span span) {
        int size = pieceSize();
        return size > 0 && state.namespace().lastIn(span, null, size + 1).size() > size;
    }

    /** Whether the session would lose what it has in pieces. */
    public boolean isLarge(String session) {
        return pieceSize() > 0 && work(session, pieceSize()) > pieceSize();
    }

    /** How much there is to do when the session ends, in changes of nodes. Stops counting after {@code most}. */
    public int work(String session, int most) {
        int work = state.handles().countOf(session);
        for (NavigableSet<Name> names : state.sessions().of(session).all()) {
            for (Name name : names) {
                if (work > most) {
                    return work;
                }
                work += state.namespace().at(name).lock().weight();
            }
        }
        return work;
    }

    /** Whether the end of a session can change what a read of the node or its children returns. May be true without need. */
    public boolean mayChangeByEndOf(String session, Name name) {
        if (state.sessions().of(session).hasAnyIn(Span.below(name))) {
            return true;
        }
        // A handle may be all that keeps an ephemeral node, and the directories above it.
        Node node = state.namespace().find(name);
        return node != null
                && (node.ephemeral() || node.childCount() > 0)
                && state.handles().countOf(session) > 0;
    }

    /** Whether nobody gets the lock yet: an ended session or a recursive request has still to change its node. */
    boolean blocksGrants(Name name) {
        if (state.trees().size() == 0 && state.sessions().ended().size() == 0) {
            return false;
        }
        return state.trees().all().stream().anyMatch(tree -> tree.span().covers(name))
                || state.sessions().ended().all().stream().map(Ended::left).anyMatch(left -> left.has(name));
    }

    /** The locks that further waiters can get now. */
    Stream<Name> grants() {
        return state.namespace().grantable().stream().filter(name -> !blocksGrants(name));
    }

    List<Name> nextPiece(Tree tree) {
        return state.namespace().lastIn(tree.span(), tree.reached(), pieceSize());
    }

    /** The nodes that a recursive command is about to change: all of its span, or the next piece. */
    public List<Name> changedBy(Command.Client command, Span span) {
        Tree tree = state.trees().begunBy(command);
        if (tree == null) {
            return isLarge(span) ? List.of() : state.namespace().subtree(span.top());
        }
        return Stream.concat(nextPiece(tree).stream(), Stream.of(span.top())).toList();
    }

    /** Whether the command does the next piece of a request that was begun before. */
    public boolean isContinuedBy(Command.Client command) {
        return state.trees().begunBy(command) != null;
    }

    /** The command for the next piece, or null if there is none. Successive numbers give each tree and session its turn. */
    public @Nullable Command next(long number) {
        if (count() == 0) {
            return null;
        }
        int trees = state.trees().size();
        boolean hasOther =
                state.sessions().ended().size() > 0 || grants().findAny().isPresent();
        int turns = trees + (hasOther ? 1 : 0);
        if (number % turns == trees) {
            return new Command.Continue(pieceSize(), number / turns);
        }
        Command.Client begun =
                List.copyOf(state.trees().all()).get((int) (number % turns)).command();
        return new Command.Client(begun.rules(), state.epoch(), begun.origin(), begun.call());
    }
}
