package io.lockservice.cell.event;

import io.lockservice.api.Name;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.event.PendingDeliveries.Delivery;
import io.lockservice.cell.event.PendingDeliveries.Source;
import io.lockservice.cell.table.Handle;
import io.lockservice.cell.table.LivingSessions;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.OpenHandles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the sessions that have asked for the events of a command, and puts the events into their inboxes, a chunk at a time. */
public final class Deliveries {
    private final Namespace namespace;
    private final OpenHandles handles;
    private final LivingSessions sessions;
    private final PendingDeliveries pendingDeliveries;
    private final Inboxes inboxes;

    /** Delivers to {@code inboxes}, by way of {@code pendingDeliveries}. */
    public Deliveries(
            Namespace namespace,
            OpenHandles handles,
            LivingSessions sessions,
            PendingDeliveries pendingDeliveries,
            Inboxes inboxes) {
        this.sessions = sessions;
        this.namespace = namespace;
        this.handles = handles;
        this.pendingDeliveries = pendingDeliveries;
        this.inboxes = inboxes;
    }

    /**
     * Queues the events of one command.
     *
     * @param events all events of the command, in order
     * @param removed the instances of the removed nodes; the first one if several had the same name
     * @param awaited tokens of grants whose sessions had kept an entry in the queue
     * @return the work that this adds for {@link #deliver}, at most
     */
    public long add(List<Event> events, Map<Name, Long> removed, Set<Long> awaited) {
        if (awaited.isEmpty() && !handles.isAnyWatching()) {
            return 0;
        }
        long work = 0;
        for (Event event : events) {
            Name name = event.name() == null ? namespace.root() : new Name(event.name());
            List<Source> sources = new ArrayList<>(2);
            work += addSource(name, event.type(), removed, sources);
            work += addSource(name.parent(), event.type(), removed, sources);
            boolean isAwaited = event.type() == Event.Type.LOCK_ACQUIRED && awaited.contains(event.token());
            if (isAwaited || !sources.isEmpty()) {
                String grantee = isAwaited ? event.session() : null;
                pendingDeliveries.add(
                        new Delivery(new SessionEvent.Happened(event), List.copyOf(sources), grantee, ""));
                work += isAwaited ? 1 : 0;
            }
        }
        return work;
    }

    /** Adds the node if it is watched. Returns the number of its watchers. */
    private int addSource(@Nullable Name name, Event.Type type, Map<Name, Long> removed, List<Source> sources) {
        int watchers = name == null ? 0 : handles.countWatching(name, type);
        if (name == null || watchers == 0) {
            return 0;
        }
        Node node = namespace.find(name);
        Long instance = removed.getOrDefault(name, node == null ? null : node.instance());
        if (instance == null) {
            return 0;
        }
        sources.add(new Source(name, instance));
        return watchers;
    }

    /** Queues a notice that must not overtake the earlier events of its session. That is one unit of work. */
    public void add(String session, SessionEvent.Notice notice) {
        pendingDeliveries.add(new Delivery(notice, List.of(), session, ""));
    }

    /** Goes on with the oldest deliveries, for up to {@code most} sessions. Adds those that have new events to {@code told}. */
    public void deliver(int most, Set<String> told) {
        for (int left = most; left > 0 && !pendingDeliveries.isEmpty(); ) {
            Delivery delivery = pendingDeliveries.first();
            NavigableMap<String, Boolean> next = next(delivery, left);
            String reached = delivery.reached();
            left -= next.isEmpty() ? 1 : 0;
            for (; left > 0 && !next.isEmpty(); left--) {
                Map.Entry<String, Boolean> each = next.pollFirstEntry();
                reached = each.getKey();
                if (each.getValue() && sessions.isAlive(reached)) {
                    inboxes.add(reached, delivery.notice());
                    told.add(reached);
                }
            }
            if (next.isEmpty()) {
                pendingDeliveries.removeFirst();
            } else {
                pendingDeliveries.reached(reached);
            }
        }
    }

    /**
     * The next sessions of a delivery: more than {@code most}, or all that are left. One whose handles are for another instance of the node
     * has the value false.
     */
    private NavigableMap<String, Boolean> next(Delivery delivery, int most) {
        NavigableMap<String, Boolean> next = new TreeMap<>();
        if (delivery.session() != null && delivery.session().compareTo(delivery.reached()) > 0) {
            next.put(delivery.session(), true);
        }
        for (Source source : delivery.sources()) {
            Event.Type type =
                    ((SessionEvent.Happened) delivery.notice()).event().type();
            String last = "";
            int found = 0;
            for (Handle handle : handles.watching(source.name(), type, delivery.reached())) {
                if (found > most) {
                    break;
                }
                found += handle.id().session().equals(last) ? 0 : 1;
                last = handle.id().session();
                next.merge(last, handle.instance() == source.instance(), Boolean::logicalOr);
            }
        }
        return next;
    }
}
