package io.lockservice.client.node;

import io.lockservice.client.SessionListener.Event;
import io.lockservice.client.observe.UserCode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Passes the session's events to the handles that asked for them. An event may arrive before the answer with the
 * handle's id, so events are remembered while handles are being opened. Confined to the loop.
 */
final class HandleEvents {
    private final Set<Handle> handles = new LinkedHashSet<>();
    private final List<Event> whileOpening = new ArrayList<>();
    private int opening;

    void opening() {
        opening++;
    }

    /** The handle could not be opened. */
    void notOpened() {
        opening--;
        forget();
    }

    void opened(Handle handle) {
        opening--;
        if (!handle.eventTypes().isEmpty()) {
            handles.add(handle);
            List.copyOf(whileOpening).forEach(event -> tell(handle, event));
        }
        forget();
    }

    void closed(Handle handle) {
        handles.remove(handle);
    }

    void happened(Event event) {
        if (opening > 0) {
            whileOpening.add(event);
        }
        List.copyOf(handles).forEach(handle -> tell(handle, event));
    }

    private static void tell(Handle handle, Event event) {
        if (isFor(handle, event)) {
            UserCode.run(
                    "a listener for events of " + handle.name(),
                    () -> handle.listener().accept(event));
        }
    }

    /** Dropped events concern all handles, because each may have missed one. */
    private static boolean isFor(Handle handle, Event event) {
        if (event.type().equals("events-dropped")) {
            return true;
        }
        String name = event.name();
        boolean isNear = name.equals(handle.name())
                || (name.lastIndexOf('/') == handle.name().length() && name.startsWith(handle.name()));
        // The session may still have a handle of an earlier node with this name.
        long created = handle.openedStat().instance();
        boolean isEarlier = event.revision() < created
                || (event.revision() == created && !event.type().equals("node-created"));
        return isNear
                && !isEarlier
                && handle.eventTypes().stream().anyMatch(type -> type.label().equals(event.type()));
    }

    private void forget() {
        if (opening == 0) {
            whileOpening.clear();
        }
    }
}
