package io.lockservice.server.registry;

import io.lockservice.api.Name;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The recent changes of instances, in this replica's memory. Those of the instance that has been quiet longest go first. Not thread-safe. */
final class StatusHistory {
    static final int MOST_OF_ONE = 20;

    private static final int INSTANCE_BYTES = 250;
    private static final int CHANGE_BYTES = 90;

    private final long mostBytes;
    private final Map<Name, Deque<StatusChange>> changes = new LinkedHashMap<>();
    private long bytes;

    StatusHistory(long mostBytes) {
        this.mostBytes = mostBytes;
    }

    void add(Name instance, StatusChange change) {
        Deque<StatusChange> own = changes.remove(instance);
        if (own == null) {
            own = new ArrayDeque<>(2);
            bytes += bytesOf(instance);
        }
        changes.put(instance, own);
        own.addFirst(change);
        bytes += bytesOf(change) - (own.size() > MOST_OF_ONE ? bytesOf(own.removeLast()) : 0);
        for (var oldest = changes.entrySet().iterator(); bytes > mostBytes; oldest.remove()) {
            Map.Entry<Name, Deque<StatusChange>> gone = oldest.next();
            bytes -= bytesOf(gone.getKey())
                    + gone.getValue().stream().mapToLong(StatusHistory::bytesOf).sum();
        }
    }

    /** The newest first. */
    List<StatusChange> of(Name instance) {
        Deque<StatusChange> own = changes.get(instance);
        return own == null ? List.of() : List.copyOf(own);
    }

    private static long bytesOf(Name instance) {
        return INSTANCE_BYTES + 2L * instance.path().length();
    }

    private static long bytesOf(StatusChange change) {
        return CHANGE_BYTES + 2L * change.reason().length();
    }
}
