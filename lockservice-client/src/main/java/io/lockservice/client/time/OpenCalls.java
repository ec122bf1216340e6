package io.lockservice.client.time;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the calls of a client that have not ended yet, so that it can fail them when it is closed. This class must be
 * used only on the client's event loop.
 */
final class OpenCalls {
    private final Set<OpenCall<?>> open = new LinkedHashSet<>();
    private long ended;
    private boolean isClosed;

    /** Adds a call that has started. It fails immediately if the client is closed. */
    void add(OpenCall<?> call) {
        if (isClosed) {
            call.end(null, Loop.closed(null));
        } else {
            open.add(call);
        }
    }

    /** Records that a call has ended, even if it was never added. */
    void ended(OpenCall<?> call) {
        open.remove(call);
        ended++;
    }

    /** Returns how many calls have ended so far. */
    long ended() {
        return ended;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Fails the open calls, and every later call that does not complete immediately. */
    void close() {
        isClosed = true;
        List.copyOf(open).forEach(call -> call.end(null, Loop.closed(null)));
    }
}
