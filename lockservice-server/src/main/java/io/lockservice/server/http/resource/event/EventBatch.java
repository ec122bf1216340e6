package io.lockservice.server.http.resource.event;

import io.lockservice.api.Answer;
import io.lockservice.api.Content;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.lockservice.check.Check;
import io.lockservice.server.http.json.EventJson;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.json.NodeJson;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** What one read of events gives to all polls that share it. The JSON is written for the first poll that needs it. Not thread-safe. */
final class EventBatch {
    /** A batch takes no further revision after this many bytes of contents. */
    private static final int CONTENT_BYTES = 256 * 1024;

    /** JSON needs up to six bytes for one of a text, which would make a reply too long for clients. */
    private static final int TEXT_BYTES = 1024 * 1024;

    private final Answer answer;

    /** By the position of the event in the page. */
    private final Map<Integer, Content> contents = new HashMap<>();

    private long contentBytes;
    private final long eventBytes;
    private final Reply.@Nullable EventPage page;
    private @Nullable Buffer json;

    /** {@code files} gives the content of a version, if the file still has it. Null for a batch without contents. */
    EventBatch(Answer answer, @Nullable Function<Stat, @Nullable Content> files) {
        this.answer = answer;
        Reply.EventPage read = answer.reply() instanceof Reply.EventPage events ? events : null;
        this.page = read == null || files == null ? read : withContents(read, files);
        this.eventBytes = page == null ? 0 : ReplySize.of(page);
    }

    /** About the length of {@link #json}, without the work of writing it. */
    long bytes() {
        return json == null ? eventBytes + contentBytes : json.length();
    }

    Answer answer() {
        return answer;
    }

    /** The events of an answer that is no refusal, as far as their contents fit. */
    Reply.EventPage page() {
        return Check.present(page, "an answer with events");
    }

    private Reply.EventPage withContents(Reply.EventPage read, Function<Stat, @Nullable Content> source) {
        List<Event> events = read.events();
        // All events of a transaction show the file as it is afterwards, so the version alone would repeat its content.
        Map<@Nullable String, Integer> lastWrites = new HashMap<>();
        for (int i = 0; i < events.size(); i++) {
            Event.Type type = events.get(i).type();
            if (type == Event.Type.NODE_CREATED || type == Event.Type.CONTENT_CHANGED) {
                lastWrites.put(events.get(i).name(), i);
            }
        }
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            if (contentBytes >= CONTENT_BYTES
                    && event.revision() != events.get(i - 1).revision()) {
                return new Reply.EventPage(
                        events.subList(0, i),
                        EventPosition.after(events.get(i - 1).revision()),
                        false);
            }
            Stat stat = event.stat();
            Content content =
                    stat != null && lastWrites.getOrDefault(event.name(), -1) == i ? source.apply(stat) : null;
            if (content != null) {
                contents.put(i, content);
                contentBytes += content.length();
            }
        }
        return read;
    }

    /** The body of a reply. Callers must not change it. */
    Buffer json() {
        if (json == null) {
            json = JsonText.object(this::fields);
        }
        return json;
    }

    private void fields(JsonGenerator out) {
        List<Event> events = page().events();
        out.writeArrayPropertyStart("events");
        for (int i = 0; i < events.size(); i++) {
            out.writeStartObject();
            EventJson.fields(out, events.get(i));
            Content content = contents.get(i);
            if (content != null && content.length() > TEXT_BYTES) {
                out.writeBinaryProperty("contentBase64", content.bytes());
            } else {
                NodeJson.content(out, content);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeNumberProperty("revision", page().end().revision());
    }
}
