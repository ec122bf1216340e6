package io.lockservice.cell.repeat;

import java.util.ArrayDeque;
import java.util.function.ObjIntConsumer;

/**
 * Defers hashing the newest entries of a table. A digest is rarely needed, and most entries are removed after a few more calls, so they
 * are never hashed. The number of deferred entries is limited, so that a digest always takes little time.
 */
final class DeferredHashes<T extends DeferredHashes.Entry> {
    private static final int MAX_DEFERRED = 256;

    private final ArrayDeque<T> deferred = new ArrayDeque<>();
    private final ObjIntConsumer<T> count;

    /** An entry of the table. Its hash must not change. */
    abstract static class Entry {
        private boolean isCounted;
        private boolean isRemoved;
    }

    /** {@code count} adds the hash of an entry to the sums of the table if it gets 1, and subtracts it if it gets -1. */
    DeferredHashes(ObjIntConsumer<T> count) {
        this.count = count;
    }

    /** Adds an entry. One that {@code isLarge} is counted at once, because a deferred entry can stay in the heap after its removal. */
    void add(T entry, boolean isLarge) {
        if (isLarge) {
            countIfPresent(entry);
            return;
        }
        deferred.add(entry);
        if (deferred.size() > MAX_DEFERRED) {
            countIfPresent(deferred.remove());
        }
    }

    void remove(T removed) {
        Entry entry = removed;
        entry.isRemoved = true;
        if (entry.isCounted) {
            count.accept(removed, -1);
        }
        while (!deferred.isEmpty() && ((Entry) deferred.getFirst()).isRemoved) {
            deferred.remove();
        }
    }

    /** Counts all deferred entries. Call this before reading a sum. */
    void finish() {
        while (!deferred.isEmpty()) {
            countIfPresent(deferred.remove());
        }
    }

    private void countIfPresent(T added) {
        Entry entry = added;
        if (!entry.isRemoved) {
            entry.isCounted = true;
            count.accept(added, 1);
        }
    }
}
