package io.lockservice.server.http.exchange;

import io.lockservice.api.Reply;
import java.lang.ref.WeakReference;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The requests of a server that wait, and whose callers can lose their credentials or a right in the meantime. */
public final class InFlightRequests {
    private final Set<InFlightRequest> all = new LinkedHashSet<>();

    private Reply.@Nullable Children lastList;

    /** Lets the requests that wait with equal lists share one. Only the last list stays in the heap, however many there are. */
    WeakReference<Reply> share(Reply.Children list) {
        if (!list.equals(lastList)) {
            lastList = list;
        }
        return new WeakReference<>(lastList);
    }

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
