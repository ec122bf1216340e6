package io.lockservice.server.http.resource.lock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.server.http.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionEventsTest {
    private static final String NAME = "/ls/test/file";
    private static final Content CONTENT = new Content("x".repeat(4_000).getBytes(StandardCharsets.UTF_8));
    private static final Stat STAT =
            new Stat(NAME, NodeKind.FILE, false, null, 1, 2, 0, 0, 0, 7, CONTENT.length(), 0, 1, 2, 0, 0, null, null);
    private static final SessionEvent WRITTEN = new SessionEvent(
            1,
            new SessionEvent.Happened(
                    new Event(2, 0, Event.Type.CONTENT_CHANGED, NAME, STAT, null, 0, null, 0, null, null)));

    private long nowNanos;
    private final SessionEvents events =
            new SessionEvents((stat, principal) -> principal.equals("stranger") ? null : CONTENT, () -> nowNanos);

    private boolean getsContent(String principal) {
        return JsonText.object(json -> events.write(json, List.of(WRITTEN), principal))
                .toString()
                .contains("\"content\":");
    }

    @Test
    void theTextForAReaderIsNotSentToOthers() {
        assertTrue(getsContent(ClientCall.ANONYMOUS));
        assertFalse(getsContent("stranger"));
        assertTrue(getsContent(ClientCall.ANONYMOUS));
    }

    @Test
    void oneWriteDoesNotFillTheMemoryWithReplies() {
        for (int sent = 0; sent < SessionEvents.MAX_CHARS_IN_PERIOD; sent += CONTENT.length()) {
            getsContent(ClientCall.ANONYMOUS);
        }
        assertFalse(getsContent(ClientCall.ANONYMOUS));

        nowNanos += SessionEvents.PERIOD_NANOS;
        assertTrue(getsContent(ClientCall.ANONYMOUS));
    }
}
