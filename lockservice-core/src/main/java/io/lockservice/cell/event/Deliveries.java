package io.lockservice.cell.event;

import io.lockservice.api.Name;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.LivingSessions;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.OpenHandles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Puts the events of a command into the inboxes of the sessions that asked for them. */
public final class Deliveries {
    private final Namespace namespace;
    private final OpenHandles handles;
    private final LivingSessions sessions;
    private final Inboxes inboxes;

    /** Delivers to {@code inboxes}. */
    public Deliveries(Namespace namespace, OpenHandles handles, LivingSessions sessions, Inboxes inboxes) {
        this.sessions = sessions;
        this.namespace = namespace;
        this.handles = handles;
        this.inboxes = inboxes;
    }

    /**
     * Delivers the events of one command.
     *
     * @param events all events of the command, in order
     * @param removed the instances of the removed nodes; the first one if several had the same name
     * @param awaited tokens of grants whose sessions had kept an entry in the queue
     * @return the sessions with new events
     */
    public Set<String> deliver(List<Event> events, Map<Name, Long> removed, Set<Long> awaited) {
        if (awaited.isEmpty() && !handles.isAnyWatching()) {
            return Set.of();
        }
        Set<String> told = new TreeSet<>();
        for (Event event : events) {
            Set<String> recipients = watchers(event, removed);
            if (event.type() == Event.Type.LOCK_ACQUIRED
                    && awaited.contains(event.token())
                    && event.session() != null) {
                recipients.add(event.session());
            }
            // One object for all, because inboxes encode the same one only once.
            SessionEvent.Notice notice = new SessionEvent.Happened(event);
            recipients.forEach(session -> inboxes.add(session, notice));
            told.addAll(recipients);
        }
        return told;
    }

    private Set<String> watchers(Event event, Map<Name, Long> removed) {
        Set<String> watchers = new TreeSet<>();
        Name name = event.name() == null ? namespace.root() : new Name(event.name());
        addWatchers(name, event.type(), removed, watchers);
        Name parent = event.name() == null ? null : name.parent();
        if (parent != null) {
            addWatchers(parent, event.type(), removed, watchers);
        }
        return watchers;
    }

    private void addWatchers(Name name, Event.Type type, Map<Name, Long> removed, Set<String> watchers) {
        Long instance = null;
        for (Handle handle : handles.at(name)) {
            if (handle.events().contains(type) && sessions.isAlive(handle.id().session())) {
                instance = instance == null ? instance(name, removed) : instance;
                if (instance != null && handle.instance() == instance) {
                    watchers.add(handle.id().session());
                }
            }
        }
    }

    private @Nullable Long instance(Name name, Map<Name, Long> removed) {
        Node node = namespace.find(name);
        return removed.getOrDefault(name, node == null ? null : node.instance());
    }
}
