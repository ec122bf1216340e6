package io.lockservice.cell.event;

import io.lockservice.api.Ledger;
import io.lockservice.api.Pieces;
import io.lockservice.api.Stat;
import io.lockservice.api.codec.Values;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.text.Utf8;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A full block of events, encoded as bytes. Immutable. A hundred thousand events as objects would keep the garbage
 * collector busy, although they are hardly ever read.
 */
final class EventBlock {
    /** See {@link Pieces}. */
    private final Object kept;

    private final int count;
    private final long sum;
    private final long weight;
    private final EventPosition last;

    private EventBlock(byte[] bytes, int count, long sum, long weight, EventPosition last) {
        this.kept = Pieces.of(bytes);
        this.count = count;
        this.sum = sum;
        this.last = last;
        this.weight = weight;
    }

    /** Collects the events of the next block. It hashes and weighs each event at once, while the event is still in the processor's cache. */
    static final class Builder {
        private final WireWriter encoded = new WireWriter();
        private List<Event> events = new ArrayList<>();
        private long sum;
        private long weight;

        void add(Event event) {
            events.add(event);
            sum += EventLog.hash(event);
            weight += weight(event);
        }

        /** The events that were added. This is a view. */
        List<Event> events() {
            return events;
        }

        /** The sum of the hashes of the events. */
        long sum() {
            return sum;
        }

        /** The block of the events that were added. There must be at least one. */
        EventBlock build() {
            encoded.clear();
            events.forEach(event -> Values.eventWithUnnamedStat(encoded, event));
            Event last = events.getLast();
            return new EventBlock(
                    encoded.toBytes(), events.size(), sum, weight, new EventPosition(last.revision(), last.index()));
        }

        void clear() {
            events = new ArrayList<>(events.size());
            sum = 0;
            weight = 0;
        }
    }

    /** The block with these {@link #bytes}. Passes on each event, and throws {@link io.lockservice.wire.WireException} if one is damaged. */
    static EventBlock read(byte[] bytes, Consumer<Event> sink) {
        WireReader in = new WireReader(bytes);
        int count = 0;
        long sum = 0;
        long weight = 0;
        Event event;
        do {
            event = Values.event(in);
            sink.accept(event);
            count++;
            sum += EventLog.hash(event);
            weight += weight(event);
        } while (in.remaining() > 0);
        return new EventBlock(bytes, count, sum, weight, new EventPosition(event.revision(), event.index()));
    }

    /** The encoded events. Checkpoints contain them, so the encoding must never change. Callers must not change the array. */
    byte[] bytes() {
        return Pieces.joined(kept);
    }

    /** Decodes the events, in ascending order. */
    List<Event> events() {
        WireReader in = new WireReader(bytes());
        List<Event> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Event event = Values.event(in);
            events.add(withNamedStat(event));
        }
        return Collections.unmodifiableList(events);
    }

    /** A stat has the name of its event, so a block stores the name only once. */
    private static Event withNamedStat(Event event) {
        Stat of = event.stat();
        return of == null ? event : event.withStat(of.named(Objects.requireNonNullElse(event.name(), "")));
    }

    /** About the bytes of an event in a block. It decides which events the cell drops, so it must never change. */
    static long weight(Event event) {
        Stat stat = event.stat();
        return 16
                + length(event.name())
                + length(event.session())
                + length(event.readAcl())
                + (event.time() == 0 ? 0 : 8 + length(event.principal()) + length(event.client()))
                + (stat == null ? 0 : 32 + length(stat.owner()))
                + (stat == null || stat.ledger() == null
                        ? 0
                        : 16 + 3L * Ledger.chars(stat.ledger().attributes()))
                + (stat == null || stat.modifiedAt() == 0 ? 0 : 12 + length(stat.modifiedBy()));
    }

    private static long length(@Nullable String text) {
        return text == null ? 0 : Utf8.length(text);
    }

    /** The sum of the {@linkplain #weight(Event) weights} of the events. */
    long weight() {
        return weight;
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
