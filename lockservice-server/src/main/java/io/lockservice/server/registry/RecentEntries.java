package io.lockservice.server.registry;

import io.lockservice.api.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The recent history of instances or services, in this replica's memory. When that is full, the name that has been quiet longest is evicted.
 * Not thread-safe.
 */
final class RecentEntries<T extends RecentEntries.Entry> {
    static final int MAX_PER_NAME = 20;

    private static final int NAME_BYTES = 250;

    private final long maxBytes;
    private final Map<Name, Deque<T>> entries = new LinkedHashMap<>();
    private long bytes;
    private long evictedMs;

    /** One event in the history. */
    interface Entry {
        /** In milliseconds since 1970. */
        long timeMs();

        /** Its approximate size on the heap. */
        long bytes();
    }

    RecentEntries(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void add(Name name, T entry) {
        Deque<T> own = entries.remove(name);
        if (own == null) {
            own = new ArrayDeque<>(2);
            bytes += bytesOf(name);
        }
        entries.put(name, own);
        own.addFirst(entry);
        bytes += entry.bytes() - (own.size() > MAX_PER_NAME ? own.removeLast().bytes() : 0);
        for (var oldest = entries.entrySet().iterator(); bytes > maxBytes; oldest.remove()) {
            Map.Entry<Name, Deque<T>> evicted = oldest.next();
            evictedMs = Math.max(evictedMs, evicted.getValue().getFirst().timeMs());
            bytes -= bytesOf(evicted.getKey())
                    + evicted.getValue().stream().mapToLong(Entry::bytes).sum();
        }
    }

    /** The newest first. */
    List<T> of(Name name) {
        Deque<T> own = entries.get(name);
        return own == null ? List.of() : List.copyOf(own);
    }

    /** The time after which no entry of this name was dropped; 0 if none was ever dropped. */
    long completeSinceMs(Name name) {
        Deque<T> own = entries.get(name);
        if (own == null) {
            return evictedMs;
        }
        long oldestMs = own.getLast().timeMs();
        return own.size() == MAX_PER_NAME ? oldestMs : Math.min(oldestMs, evictedMs);
    }

    private static long bytesOf(Name name) {
        return NAME_BYTES + 2L * name.path().length();
    }
}
