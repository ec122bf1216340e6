package io.lockservice.cell.table;

import io.lockservice.api.HandleId;
import io.lockservice.api.HandleMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.event.Event;
import io.lockservice.wire.Hash64;
import java.util.List;

/**
 * A node that a session has open. Part of the replicated state, so that it survives a change of leader.
 *
 * @param id identifies the handle
 * @param principal who opened it; nobody else can use it
 * @param name the node's name
 * @param instance the node's instance; a later node with the same name is another one
 * @param modes what the handle may be used for
 * @param events events of the node and its children that the session is notified of
 * @param lockDelayMs lock-delay of locks acquired through the handle
 */
public record Handle(
        HandleId id,
        String principal,
        Name name,
        long instance,
        List<HandleMode> modes,
        List<Event.Type> events,
        long lockDelayMs) {
    /** Copies the lists. */
    public Handle {
        modes = List.copyOf(modes);
        events = List.copyOf(events);
    }

    /** Whether {@code node} has the lock of the node that was opened. A lock can outlast a deletion. */
    public boolean isForLockOf(Node node) {
        return instance >= node.lockInstance();
    }

    /** The handle as clients see it. */
    public Reply.HandleState view() {
        return new Reply.HandleState(id, name.path(), instance, modes, events);
    }

    /** The approximate heap use in bytes, with the entries in the indexes of {@link OpenHandles}. */
    long heapBytes() {
        return 360
                + 150L * events.size()
                + 2L * (ObjectSizes.of(id.session()) + ObjectSizes.of(id.checkDigits()))
                + ObjectSizes.of(principal)
                + ObjectSizes.of(name);
    }

    /** A hash of all fields. */
    public long hash() {
        Hash64 hash = new Hash64().add(id.session()).add(id.checkDigits()).add(principal);
        hash.add(name.path()).add(instance).add(lockDelayMs);
        modes.forEach(mode -> hash.add(mode.label()));
        events.forEach(type -> hash.add(type.name()));
        return hash.value();
    }
}
