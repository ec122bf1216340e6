package io.lockservice.server.http.exchange;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The requests of a server that wait, and whose callers can lose their credentials or a right in the meantime. */
public final class InFlightRequests {
    private final Set<InFlightRequest> all = new LinkedHashSet<>();

    synchronized void add(InFlightRequest wait) {
        all.add(wait);
    }

    synchronized void remove(InFlightRequest wait) {
        all.remove(wait);
    }

    /** Ends the requests whose credentials or right have ended. Call this about once a second, on the event loop of the requests. */
    public void sweep() {
        now().forEach(InFlightRequest::check);
    }

    private synchronized List<InFlightRequest> now() {
        return List.copyOf(all);
    }
}
