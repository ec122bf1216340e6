package io.lockservice.cell.state;

import io.lockservice.api.Name;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.request.Action;
import io.lockservice.request.Footprint;
import io.lockservice.request.NameRange;
import io.lockservice.request.Operation;
import io.lockservice.wire.Hash64;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The deletions and recursive requests that are done in chunks and are not finished, ordered by their tops. Their ranges do not overlap. */
public final class PendingTrees implements Table {
    private static final int TREE_BYTES = 8_000;

    private final TreeMap<Name, Tree> trees = new TreeMap<>();
    private int chunkSize;

    /**
     * A request and how far it is.
     *
     * @param isAllowed false while the caller's rights are checked, which comes before any change
     * @param reached the last name that this phase has dealt with, or null
     */
    public record Tree(
            Command.Client command,
            boolean isAllowed,
            @Nullable Name reached) {
        public NameRange range() {
            return Check.present(rangeOf(command), "no other request is done in chunks");
        }

        /** Whether its next chunk removes nodes. */
        public boolean deletes() {
            return isAllowed && operation().does(Action.DELETE);
        }

        public Operation operation() {
            return Footprint.operation(command.call().request());
        }
    }

    /** The names that a command has to itself while it is done in chunks. Null if it is never done in chunks. */
    public static @Nullable NameRange rangeOf(Command.Client command) {
        Operation operation = Footprint.operation(command.call().request());
        return operation.does(Action.DELETE) ? NameRange.below(operation.node()) : operation.range();
    }

    /** See {@link Command.Continue#chunkSize}. 0 while every command does all its work. */
    public int chunkSize() {
        return chunkSize;
    }

    public void chunkSize(int size) {
        chunkSize = size;
    }

    /** The tree that a copy of this command has begun, or null. */
    @Nullable
    public Tree begunBy(Command.Client command) {
        NameRange range = trees.isEmpty() ? null : rangeOf(command);
        Tree tree = range == null ? null : trees.get(range.top());
        return tree != null && tree.command().requestId().isSameCallAs(command.requestId()) ? tree : null;
    }

    /** Adds a tree, or replaces the one with its top. */
    public void put(Tree tree) {
        trees.put(tree.range().top(), tree);
    }

    boolean has(Name top) {
        return trees.containsKey(top);
    }

    public void remove(Tree tree) {
        trees.remove(tree.range().top());
    }

    public Collection<Tree> all() {
        return Collections.unmodifiableCollection(trees.values());
    }

    public int size() {
        return trees.size();
    }

    /** Until a leader has set a size, the digest is that of versions without chunks. */
    @Override
    public long sum() {
        long sum =
                chunkSize == 0 ? 0 : new Hash64().add("pieces").add(chunkSize).value();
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
