package io.lockservice.cell.event;

import io.lockservice.api.codec.Values;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A full block of events, encoded as bytes. Immutable. A hundred thousand events as objects would keep the garbage
 * collector busy, although they are hardly ever read.
 */
final class EventBlock {
    private final byte[] bytes;
    private final int count;
    private final long sum;
    private final EventPosition last;

    private EventBlock(byte[] bytes, int count, long sum, EventPosition last) {
        this.bytes = bytes;
        this.count = count;
        this.sum = sum;
        this.last = last;
    }

    /** Encodes {@code events}, which must not be empty. {@code sum} is the sum of their hashes. Overwrites {@code out}. */
    static EventBlock of(List<Event> events, long sum, WireWriter out) {
        out.clear();
        events.forEach(event -> Values.event(out, event));
        Event last = events.get(events.size() - 1);
        return new EventBlock(out.toBytes(), events.size(), sum, new EventPosition(last.revision(), last.index()));
    }

    /** Decodes the events, in ascending order. */
    List<Event> events() {
        WireReader in = new WireReader(bytes);
        List<Event> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            events.add(Values.event(in));
        }
        return Collections.unmodifiableList(events);
    }

    /** The number of events. */
    int count() {
        return count;
    }

    /** The sum of the hashes of the events. */
    long sum() {
        return sum;
    }

    /** The position of the last event. */
    EventPosition last() {
        return last;
    }
}
