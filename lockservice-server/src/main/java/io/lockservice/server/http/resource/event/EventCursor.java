package io.lockservice.server.http.resource.event;

import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;

/**
 * How far a stream or a long poll has read. One that waits for a quiet name skips the events of other names. Otherwise each of thousands would
 * have to pass over them, and would fail if the cell has dropped them. Not thread-safe.
 */
final class EventCursor {
    private Request.ReadEvents next;
    private boolean isReading;
    private boolean hasMore = true;

    EventCursor(Request.ReadEvents first) {
        next = first;
    }

    Request.ReadEvents next() {
        return next;
    }

    /** The watch has reported matching events, the first of them at this revision or, if that is 0, at an unknown one. */
    void happened(long revision) {
        EventPosition after = next.after();
        if (!isReading && !hasMore && after != null && revision - 1 > after.revision()) {
            moveTo(EventPosition.after(revision - 1));
        }
        hasMore = true;
    }

    /** Begins the {@link #next} read, unless one is in flight. Returns whether it has. */
    boolean beginsRead() {
        if (isReading) {
            return false;
        }
        isReading = true;
        hasMore = false;
        return true;
    }

    void seen(Reply.EventPage page) {
        isReading = false;
        hasMore |= !page.complete();
        moveTo(page.end());
    }

    /** Whether there may be matching events that were not read. */
    boolean hasMore() {
        return hasMore;
    }

    private void moveTo(EventPosition position) {
        next = new Request.ReadEvents(next.name(), next.recursive(), position, next.limit());
    }
}
