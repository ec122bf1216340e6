package io.lockservice.server.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Callers that wait until this replica has applied a revision.
 *
 * <p>Threading: the replica's event loop.
 */
public final class RevisionWaits {
    private static final System.Logger LOG = System.getLogger(RevisionWaits.class.getName());

    private final NavigableMap<Long, List<Runnable>> waiting = new TreeMap<>();

    /** Calls {@code then} once {@code revision} or a later one is applied. */
    public void add(long revision, Runnable then) {
        waiting.computeIfAbsent(revision, _ -> new ArrayList<>(1)).add(then);
    }

    /** Cancels a wait. */
    public void remove(long revision, Runnable then) {
        waiting.computeIfPresent(revision, (_, all) -> all.remove(then) && all.isEmpty() ? null : all);
    }

    /** An exception in one callback must not stop the replica. */
    private static void run(Runnable then) {
        try {
            then.run();
        } catch (RuntimeException broken) {
            LOG.log(System.Logger.Level.ERROR, "a callback that waited for a revision failed", broken);
        }
    }

    /** Whether any caller waits for {@code revision} or an earlier one. */
    public boolean isAnyDue(long revision) {
        return !waiting.isEmpty() && waiting.firstKey() <= revision;
    }

    /** Called when everything up to {@code revision} is applied. */
    public void reached(long revision) {
        while (isAnyDue(revision)) {
            waiting.pollFirstEntry().getValue().forEach(RevisionWaits::run);
        }
    }
}
