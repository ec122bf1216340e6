package io.lockservice.server.http.exchange;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The requests of a server that wait, and whose callers can lose a proof or a right in the meantime. */
public final class Waits {
    private final Set<Wait> all = new LinkedHashSet<>();

    synchronized void add(Wait wait) {
        all.add(wait);
    }

    synchronized void remove(Wait wait) {
        all.remove(wait);
    }

    /** Ends the requests whose proof or right has ended. Call this about once a second, on the event loop of the requests. */
    public void sweep() {
        now().forEach(Wait::check);
    }

    private synchronized List<Wait> now() {
        return List.copyOf(all);
    }
}
