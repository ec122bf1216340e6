package io.lockservice.server.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.replica.Effect;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewestEventsTest {
    private final NewestEvents newest = new NewestEvents();

    private static Event at(long revision) {
        return new Event(revision, 1, Event.Type.NODE_DELETED, "/ls/local/a", null, null, 0, null, 0, null, null);
    }

    private static Effect happened(Event... events) {
        return new Effect.Happened(List.of(events), false);
    }

    @Test
    void aReaderGetsThemOnlyIfItHasMissedNoEarlierEvent() {
        assertNull(newest.after(EventPosition.after(5)));
        newest.stepped(List.of(), 5);
        assertNull(newest.after(EventPosition.after(4)));

        newest.stepped(List.of(happened(at(6))), 6);
        newest.stepped(List.of(), 7);
        newest.stepped(List.of(happened(at(8), at(9))), 9);

        assertNull(newest.after(EventPosition.after(5)));
        assertEquals(List.of(at(8), at(9)), newest.after(EventPosition.after(6)));
        assertEquals(List.of(at(9)), newest.after(EventPosition.after(8)));
    }

    @Test
    void aCheckpointSkipsEvents() {
        newest.stepped(List.of(), 5);
        newest.stepped(List.of(new Effect.Happened(List.of(), true), happened(at(6))), 20);
        assertNull(newest.after(EventPosition.after(5)));

        newest.stepped(List.of(happened(at(21))), 21);
        assertNull(newest.after(EventPosition.after(6)));
        assertEquals(List.of(at(21)), newest.after(EventPosition.after(20)));
    }
}
