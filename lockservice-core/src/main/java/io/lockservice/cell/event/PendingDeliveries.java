package io.lockservice.cell.event;

import io.lockservice.api.Name;
import io.lockservice.api.codec.Fields;
import io.lockservice.api.codec.HandleFields;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The notices that are not yet in the inboxes of all their sessions, the oldest first. There is one queue for all, so that each session
 * gets its events in order. It is empty unless a command had more sessions to tell than fit into a chunk.
 */
public final class PendingDeliveries implements Table {
    private static final int DELIVERY_BYTES = 300;

    private final ArrayDeque<Delivery> queue = new ArrayDeque<>();

    /** How many of the deliveries are for the watchers of each name. Only looked up. */
    private final Map<Name, Integer> watched = new HashMap<>();

    private long heapBytes;

    /** One instance of a node. */
    public record Source(Name name, long instance) {}

    /**
     * A notice and its sessions. They get it in the order of their ids.
     *
     * @param sources the nodes whose watchers get the notice, which is then an event
     * @param session a session that gets it without a handle, or null
     * @param reached the last session that has been dealt with, or empty
     */
    public record Delivery(
            SessionEvent.Notice notice,
            List<Source> sources,
            @Nullable String session,
            String reached) {
        /** Writes the delivery as part of a record. */
        public void write(WireWriter out) {
            HandleFields.notice(out, notice);
            Fields.list(out, sources, (each, source) -> {
                Fields.name(each, source.name());
                each.number(source.instance());
            });
            out.optionalText(session).text(reached);
        }

        /** See {@link #write}. Throws {@link WireException} if the delivery is not valid. */
        public static Delivery read(WireReader in) {
            SessionEvent.Notice notice = HandleFields.notice(in);
            List<Source> sources = Fields.list(in, each -> new Source(Fields.name(each), each.number()));
            if (!sources.isEmpty() && !(notice instanceof SessionEvent.Happened)) {
                throw new WireException("a notice for watchers is no event");
            }
            return new Delivery(notice, sources, in.optionalText(), in.text());
        }

        private long heapBytes() {
            // Each source has a name that is at most as long as that of the event.
            return DELIVERY_BYTES + (notice instanceof SessionEvent.Happened it ? 2L * ObjectSizes.of(it.event()) : 0);
        }
    }

    /** Adds a delivery at the end. */
    public void add(Delivery delivery) {
        queue.add(delivery);
        count(delivery, 1);
    }

    /** The oldest delivery. There must be one. */
    Delivery first() {
        return queue.getFirst();
    }

    /** The oldest delivery has come as far as this session. */
    void reached(String session) {
        Delivery first = queue.removeFirst();
        queue.addFirst(new Delivery(first.notice(), first.sources(), first.session(), session));
    }

    /** The oldest delivery is complete. */
    void removeFirst() {
        count(queue.removeFirst(), -1);
    }

    private void count(Delivery delivery, int sign) {
        heapBytes += sign * delivery.heapBytes();
        for (Source source : delivery.sources()) {
            watched.merge(source.name(), sign, (had, more) -> had + more == 0 ? null : had + more);
        }
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether the watchers of this name have events to come. */
    public boolean isFor(Name name) {
        return watched.containsKey(name);
    }

    /** All deliveries, the oldest first. */
    public List<Delivery> all() {
        return List.copyOf(queue);
    }

    /** Without deliveries the digest is that of versions that know none. */
    @Override
    public long sum() {
        if (queue.isEmpty()) {
            return 0;
        }
        Hash64 hash = new Hash64();
        WireWriter encoded = new WireWriter();
        for (Delivery delivery : queue) {
            encoded.clear();
            delivery.write(encoded);
            hash.add(encoded);
        }
        return hash.value();
    }

    @Override
    public long recomputedSum() {
        return sum();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
