package io.lockservice.client.soak;

import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads the server-sent events of a service. All programs share one thread, so they parse equal events only once. */
final class InstanceStream implements Handler<Buffer> {
    private static final String DATA = "data: ";

    record Event(boolean isWhole, List<String> added, List<String> removed) {}

    private final Map<String, Event> parsed;
    private final Consumer<Event> listener;
    private final StringBuilder line = new StringBuilder();

    InstanceStream(Map<String, Event> parsed, Consumer<Event> listener) {
        this.parsed = parsed;
        this.listener = listener;
    }

    @Override
    public void handle(Buffer bytes) {
        String[] parts = bytes.toString(StandardCharsets.ISO_8859_1).split("\n", -1);
        line.append(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            if (line.lastIndexOf(DATA, 0) == 0) {
                listener.accept(parsed.computeIfAbsent(line.substring(DATA.length()), InstanceStream::parse));
            }
            line.replace(0, line.length(), parts[i]).trimToSize();
        }
    }

    private static Event parse(String json) {
        JsonObject event = new JsonObject(json);
        return new Event(
                event.containsKey("instances"),
                event.getJsonArray("instances", event.getJsonArray("changed", JsonArray.of())).stream()
                        .map(each -> ((JsonObject) each).getString("id"))
                        .toList(),
                event.getJsonArray("removed", JsonArray.of()).stream()
                        .map(String.class::cast)
                        .toList());
    }
}
