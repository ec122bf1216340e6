package io.lockservice.client.watch;

import java.util.List;

/** Gets what a {@link Watch} sees, one call at a time. If a call throws, that is logged, and the watch goes on. */
@FunctionalInterface
public interface WatchListener extends OutageListener {
    /** Called with the events of one revision, such as all those of a transaction. Revisions come in order, and each comes once. */
    void changed(List<WatchEvent> events);

    /**
     * Called when the watch has missed events. The listener should then read the current state again. The watch continues after
     * {@link Gap#revision}. This happens if the cell has dropped the events, if the events of one revision do not fit into a reply, or if
     * the cell was recreated or restored.
     */
    default void missed(Gap gap) {}
}
