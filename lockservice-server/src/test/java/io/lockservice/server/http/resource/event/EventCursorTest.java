package io.lockservice.server.http.resource.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.event.EventPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventCursorTest {
    private final EventCursor cursor =
            new EventCursor(new Request.ReadEvents(Name.root("test"), false, EventPosition.after(1), 10));

    private void read(long end, boolean isComplete) {
        assertTrue(cursor.beginsRead());
        cursor.seen(new Reply.EventPage(List.of(), EventPosition.after(end), isComplete));
    }

    @Test
    void aReaderThatHasAllSkipsToTheFirstEventThatItIsToldOf() {
        read(5, true);
        cursor.happened(900);
        cursor.happened(950);

        assertEquals(EventPosition.after(899), cursor.next().after());
    }

    @Test
    void aReaderThatMayLackEventsSkipsNothing() {
        cursor.happened(3);
        assertEquals(EventPosition.after(1), cursor.next().after());
        read(5, false);
        cursor.happened(900);
        assertEquals(EventPosition.after(5), cursor.next().after());

        cursor.beginsRead();
        cursor.happened(910);
        cursor.seen(new Reply.EventPage(List.of(), EventPosition.after(905), true));
        cursor.happened(990);
        assertEquals(EventPosition.after(905), cursor.next().after());

        read(990, true);
        cursor.happened(0);
        cursor.happened(2_000);
        assertEquals(EventPosition.after(990), cursor.next().after());
    }
}
