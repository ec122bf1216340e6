package io.lockservice.server.http.channel;

import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.text.JsonString;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The headers of a reply on a channel. Not thread-safe. */
final class ReplyHeaders {
    /** Each header as a field of a JSON object. */
    private final List<String> fields = new ArrayList<>(0);

    private @Nullable String stateFields;
    private @Nullable String cellIdField;

    ReplyHeaders add(String name, String value) {
        fields.add(field(name, value));
        return this;
    }

    void clear() {
        fields.clear();
    }

    /** See {@link RequestTransport#state}. */
    void state(long revision, long epoch, int replica) {
        stateFields = "\"" + RequestTransport.REVISION + "\":\"" + revision + "\",\"" + RequestTransport.EPOCH + "\":\""
                + epoch + "\",\"" + RequestTransport.REPLICA + "\":\"" + replica + "\"";
    }

    /** An id has no characters that JSON must escape. */
    void cellId(String id) {
        cellIdField = "\"" + RequestTransport.CELL_ID + "\":\"" + id + "\"";
    }

    /** The headers as a JSON object, with a Content-Type unless {@code type} is null. */
    String json(@Nullable String type) {
        StringJoiner object = new StringJoiner(",", "{", "}");
        fields.forEach(object::add);
        if (stateFields != null) {
            object.add(stateFields);
        }
        if (cellIdField != null) {
            object.add(cellIdField);
        }
        if (type != null) {
            object.add(field("Content-Type", type));
        }
        return object.toString();
    }

    private static String field(String name, String value) {
        return JsonString.of(name) + ":" + JsonString.of(value);
    }
}
