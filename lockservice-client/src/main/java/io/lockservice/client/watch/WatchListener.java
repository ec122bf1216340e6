package io.lockservice.client.watch;

import java.util.List;

/** Gets what a {@link Watch} sees, one call at a time. If a call throws, that is logged, and the watch goes on. */
@FunctionalInterface
public interface WatchListener extends OutageListener {
    /** The events of one revision, such as all those of a transaction. Revisions come in order, and each comes once. */
    void changed(List<WatchEvent> events);

    /**
     * Events are lost, so read the current state again. The watch continues after {@link Gap#revision}. The cell has dropped the
     * events, those of one revision do not fit into a reply, or it is another cell.
     */
    default void missed(Gap gap) {}
}
