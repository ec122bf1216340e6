package io.lockservice.cell;

import io.lockservice.api.Name;
import io.lockservice.api.Request;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.repeat.RequestId;
import io.lockservice.cell.table.Span;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.wire.Hash64;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The deletions and recursive requests that are done in pieces and are not finished, ordered by their tops. Their spans do not overlap. */
final class Trees implements Table {
    private static final int TREE_BYTES = 8_000;

    private final TreeMap<Name, Tree> trees = new TreeMap<>();
    private int pieceSize;

    /**
     * A request and how far it is.
     *
     * @param isAllowed false while the caller's rights are checked, which comes before any change
     * @param reached the last name that this phase has dealt with, or null
     */
    record Tree(
            Command.Client command,
            boolean isAllowed,
            @Nullable Name reached) {
        Span span() {
            return Check.present(spanOf(command), "no other request is done in pieces");
        }

        /** Whether its next piece removes nodes. */
        boolean deletes() {
            return isAllowed && command.call().request() instanceof Request.DeleteNode;
        }
    }

    /** The names that a command has to itself while it is done in pieces. Null if it is never done in pieces. */
    static @Nullable Span spanOf(Command.Client command) {
        Request request = command.call().request();
        return request instanceof Request.DeleteNode delete ? Span.below(delete.name()) : Span.of(request);
    }

    /** See {@link Command.Continue#pieceSize}. 0 while every command does all its work. */
    int pieceSize() {
        return pieceSize;
    }

    void pieceSize(int size) {
        pieceSize = size;
    }

    /** The tree that a copy of this command has begun, or null. */
    @Nullable
    Tree begunBy(Command.Client command) {
        Span span = trees.isEmpty() ? null : spanOf(command);
        Tree tree = span == null ? null : trees.get(span.top());
        return tree != null && isSameCall(tree.command().requestId(), command.requestId()) ? tree : null;
    }

    private static boolean isSameCall(RequestId one, RequestId other) {
        return one.replicaId() == other.replicaId()
                && one.incarnation() == other.incarnation()
                && one.callId() == other.callId();
    }

    /** Adds a tree, or replaces the one with its top. */
    void put(Tree tree) {
        trees.put(tree.span().top(), tree);
    }

    void remove(Tree tree) {
        trees.remove(tree.span().top());
    }

    Collection<Tree> all() {
        return Collections.unmodifiableCollection(trees.values());
    }

    int size() {
        return trees.size();
    }

    /** Until a leader has set a size, the digest is that of versions without pieces. */
    @Override
    public long sum() {
        long sum =
                pieceSize == 0 ? 0 : new Hash64().add("pieces").add(pieceSize).value();
        for (Tree tree : trees.values()) {
            sum += new Hash64()
                    .add(Hash64.fnv1a(CommandCodec.encode(tree.command())))
                    .add(tree.isAllowed() ? 1 : 0)
                    .add(tree.reached() == null ? "" : tree.reached().path())
                    .value();
        }
        return sum;
    }

    @Override
    public long recomputedSum() {
        return sum();
    }

    @Override
    public long heapBytes() {
        return (long) TREE_BYTES * trees.size();
    }
}
