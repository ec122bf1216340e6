package io.lockservice.client.watch;

import java.util.List;

/** Receives the events of a {@link Watch}. Calls never overlap. If the listener throws, the exception is logged and the watch continues. */
@FunctionalInterface
public interface WatchListener extends OutageListener {
    /** Called with the events of one revision, such as all those of a transaction. Revisions come in order, and each comes once. */
    void changed(List<WatchEvent> events);

    /**
     * Called when the watch has missed events. The listener should then read the current state again. The watch continues after
     * {@link Gap#revision}. Events are missed if the cell has already discarded them, if the events of one revision do not fit into a
     * reply, or if the cell was recreated or restored.
     */
    default void missed(Gap gap) {}
}
