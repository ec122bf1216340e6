package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Hash64;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The revisions in which large deletions have replaced versions before their last chunk. No client has seen the tree between two chunks,
 * so readers date all those versions at the last one. To rewrite them would make that command long. A chunk goes with its last version.
 */
public final class DeletionChunks implements Table {
    private final TreeMap<Long, Chunk> chunks = new TreeMap<>();
    private long sum;
    private long heapBytes;

    /**
     * One chunk of the deletion of {@code top}.
     *
     * @param end the last chunk; null until that is done
     */
    public record Chunk(long revision, Name top, @Nullable RevisionAndTime end) {
        long hash() {
            Hash64 hash = new Hash64().add("chunk").add(revision).add(top.path());
            return (end == null ? hash : hash.add(end.revision()).add(end.timeMs())).value();
        }
    }

    /** Adds or replaces a chunk. */
    public void put(Chunk chunk) {
        count(chunks.put(chunk.revision(), chunk), -1);
        count(chunk, 1);
    }

    void remove(long revision) {
        count(chunks.remove(revision), -1);
    }

    private void count(@Nullable Chunk chunk, int sign) {
        if (chunk != null) {
            sum += sign * chunk.hash();
            heapBytes += sign * (130L + ObjectSizes.of(chunk.top()));
        }
    }

    /** The end of the finished deletion of which this revision is an earlier chunk, or null. */
    public @Nullable RevisionAndTime endOf(long revision) {
        Chunk chunk = chunks.get(revision);
        return chunk == null ? null : chunk.end();
    }

    boolean isUnfinished(long revision) {
        return chunks.containsKey(revision) && endOf(revision) == null;
    }

    /** All chunks, the oldest first. */
    public List<Chunk> all() {
        return List.copyOf(chunks.values());
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long recomputedSum() {
        return chunks.values().stream().mapToLong(Chunk::hash).sum();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
