package io.lockservice.client.lock;

import io.lockservice.client.Session;
import java.util.HashMap;
import java.util.Map;

/** The {@link LocalQueue} of each name that a session holds or waits for. Confined to the loop. */
final class LocalQueues {
    private final Session session;
    private final Map<String, LocalQueue> lines = new HashMap<>();

    LocalQueues(Session session) {
        this.session = session;
    }

    /** Adds {@code request} to the queue of its name. */
    void enter(String name, QueueEntry request) {
        lines.computeIfAbsent(name, _ -> new LocalQueue(session, name, () -> lines.remove(name)))
                .enter(request);
    }

    /** {@code request} has got its grant, which others may share. */
    void granted(String name) {
        LocalQueue line = lines.get(name);
        if (line != null) {
            line.endPause();
        }
    }

    /** See {@link LocalQueue#awaitsCleanup}. */
    boolean awaitsCleanup(String name) {
        LocalQueue line = lines.get(name);
        return line != null && line.awaitsCleanup();
    }

    /** Removes {@code request} from its queue, whether it is at the head or still waits. */
    void leave(String name, QueueEntry request) {
        LocalQueue line = lines.get(name);
        if (line != null) {
            line.leave(request);
        }
    }
}
