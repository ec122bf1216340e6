package io.lockservice.server.http.resource.lock;

import io.lockservice.api.Content;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.SessionEvent;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.http.json.EventJson;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/**
 * Writes the events of sessions as JSON. The event of a write includes the new content if the file is small, because most watchers
 * would read the file next. The class keeps the text of the last event, because all sessions that watch a node get it one after
 * the other. Threading: one event loop.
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
    private int bytesLeft;

    private @Nullable Event last;
    private boolean lastHadContent;
    private SerializableString text = new SerializedString("");

    /** {@code contents} is like {@link ReplicaView#contentOf}. */
    SessionEvents(BiFunction<Stat, String, @Nullable Content> contents, LongSupplier nanoClock) {
        this.contents = contents;
        this.nanoClock = nanoClock;
        this.periodStartNanos = nanoClock.getAsLong();
    }

    /** Adds the field {@code events} for a reply to {@code principal}. */
    void write(JsonGenerator json, List<SessionEvent> events, String principal) {
        bytesLeft = MAX_CONTENT_BYTES;
        JsonText.objects(json, "events", events, (out, event) -> fields(out, event, principal));
    }

    private void fields(JsonGenerator json, SessionEvent event, String principal) {
        if (!(event.notice() instanceof SessionEvent.Happened happened)) {
            EventJson.ofSession(json, event);
            return;
        }
        Content content = written(happened.event(), principal);
        SerializableString fields = text(happened.event(), content);
        if (content != null) {
            bytesLeft -= content.length();
            charsInPeriod += fields.charLength();
        }
        json.writeNumberProperty("seq", event.seq());
        json.writeRaw(fields);
    }

    /** The content that was written in this event, or null if it is not to be sent. */
    private @Nullable Content written(Event event, String principal) {
        Stat stat = event.stat();
        boolean isWrite = event.type() == Event.Type.CONTENT_CHANGED || event.type() == Event.Type.NODE_CREATED;
        return isWrite && stat != null && stat.length() <= bytesLeft && fitsInPeriod()
                ? contents.apply(stat, principal)
                : null;
    }

    private boolean fitsInPeriod() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            charsInPeriod = 0;
        }
        return charsInPeriod < MAX_CHARS_IN_PERIOD;
    }

    private SerializableString text(Event event, @Nullable Content content) {
        if (!event.equals(last) || (content != null) != lastHadContent) {
            String object = JsonText.object(json -> {
                        EventJson.fields(json, event);
                        NodeJson.content(json, content);
                    })
                    .toString();
            // It continues an object, so it begins with a comma and has no braces.
            text = new SerializedString("," + object.substring(1, object.length() - 1));
            last = event;
            lastHadContent = content != null;
        }
        return text;
    }
}
