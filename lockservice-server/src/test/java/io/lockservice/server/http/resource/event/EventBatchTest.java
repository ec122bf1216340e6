package io.lockservice.server.http.resource.event;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.Answer;
import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.api.event.EventPosition;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EventBatchTest {
    @Test
    void aBatchKeepsAContentThatIsReplacedWhileItWaits() {
        Stat stat =
                new Stat("/ls/paris/app", NodeKind.FILE, false, null, 3, 1, 0, 0, 0, 0, 5, 0, 3, 3, 0, 0, null, null);
        Event written = new Event(3, 1, Event.Type.NODE_CREATED, stat.name(), stat, null, 0, null, 0, null, null);
        Reply page = new Reply.EventPage(List.of(written), EventPosition.after(3), false);
        Map<Stat, Content> files = new HashMap<>(Map.of(stat, new Content("first".getBytes(UTF_8))));

        EventBatch batch = new EventBatch(new Answer(page, 3, 1, 1, 1), files::get);
        files.clear();

        JsonObject event = batch.json().toJsonObject().getJsonArray("events").getJsonObject(0);
        assertEquals("first", event.getString("content"));
    }
}
