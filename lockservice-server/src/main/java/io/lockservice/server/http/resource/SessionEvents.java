package io.lockservice.server.http.resource;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Content;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.server.http.json.EventJson;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the events of sessions as JSON. The event of a write includes the new content if the file is small, because most watchers
 * would read the file next. Threading: one event loop.
 */
final class SessionEvents {
    /** Limits the contents in one reply, because replies to keep-alives bypass the flow control of a channel. */
    private static final int MAX_CONTENT_BYTES = 4_096;

    /**
     * Limits the text of events with contents that all sessions together get in {@link #PERIOD_NANOS}. One write may concern a
     * hundred thousand sessions, whose replies wait in memory together. Sessions beyond the limit get the event without the
     * content, and read the file with flow control.
     */
    static final int MAX_CHARS_IN_PERIOD = 2 << 20;

    static final long PERIOD_NANOS = 100_000_000;

    private final BiFunction<Stat, String, @Nullable Content> contents;
    private final LongSupplier nanoClock;
    private long periodStartNanos;
    private long charsInPeriod;

    /** How many more bytes of contents the current reply may have. */
    private int roomBytes;

    /** {@code contents} is like {@link ReplicaCalls#contentOf}. */
    SessionEvents(BiFunction<Stat, String, @Nullable Content> contents, LongSupplier nanoClock) {
        this.contents = contents;
        this.nanoClock = nanoClock;
        this.periodStartNanos = nanoClock.getAsLong();
    }

    /** Adds the field {@code events} for a reply to {@code principal}. */
    void write(JsonGenerator json, List<SessionEvent> events, String principal) throws IOException {
        roomBytes = MAX_CONTENT_BYTES;
        json.writeArrayFieldStart("events");
        for (SessionEvent event : events) {
            write(json, event, principal);
        }
        json.writeEndArray();
    }

    private void write(JsonGenerator json, SessionEvent event, String principal) throws IOException {
        Content content =
                event.notice() instanceof SessionEvent.Happened happened ? written(happened.event(), principal) : null;
        if (content == null) {
            json.writeStartObject();
            EventJson.ofSession(json, event);
            json.writeEndObject();
            return;
        }
        // Writes the event separately to count its length, which escapes can make six times that of the content.
        String text = JsonText.object(fields -> {
                    EventJson.ofSession(fields, event);
                    NodeJson.content(fields, content);
                })
                .toString();
        roomBytes -= content.length();
        charsInPeriod += text.length();
        json.writeRawValue(text);
    }

    /** The content that was written in this event, or null if it is not to be sent. */
    private @Nullable Content written(Event event, String principal) {
        Stat stat = event.stat();
        boolean isWrite = event.type() == Event.Type.CONTENT_CHANGED || event.type() == Event.Type.NODE_CREATED;
        return isWrite && stat != null && stat.length() <= roomBytes && hasRoomInPeriod()
                ? contents.apply(stat, principal)
                : null;
    }

    private boolean hasRoomInPeriod() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            charsInPeriod = 0;
        }
        return charsInPeriod < MAX_CHARS_IN_PERIOD;
    }
}
