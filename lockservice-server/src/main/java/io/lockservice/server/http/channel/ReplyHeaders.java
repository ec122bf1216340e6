package io.lockservice.server.http.channel;

import io.lockservice.server.http.transport.RequestTransport;
import io.lockservice.text.JsonString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The headers of a reply on a channel. Not thread-safe. */
final class ReplyHeaders {
    /** The names and values of the headers, alternately. */
    private final List<String> lines = new ArrayList<>(0);

    private boolean hasState;
    private long revision;
    private long epoch;
    private int replica;
    private @Nullable String cellId;

    /** The headers that rarely differ from those of the previous reply. */
    record Source(long epoch, int replica, String cellId) {}

    ReplyHeaders add(String name, String value) {
        lines.add(name);
        lines.add(value);
        return this;
    }

    void clear() {
        lines.clear();
    }

    /** See {@link RequestTransport#state}. */
    void state(long revision, long epoch, int replica) {
        this.hasState = true;
        this.revision = revision;
        this.epoch = epoch;
        this.replica = replica;
    }

    void cellId(String id) {
        cellId = id;
    }

    /**
     * Appends the field {@code headers} of a message, with a leading comma.
     *
     * @param type the Content-Type, or null for none
     * @param common the channel's common headers if the reply may use the field {@code common}, and otherwise null
     */
    void appendTo(StringBuilder json, @Nullable String type, @Nullable CommonHeaders common) {
        json.append(",\"headers\":{");
        for (int i = 0; i < lines.size(); i += 2) {
            JsonString.append(name(json, lines.get(i)), lines.get(i + 1));
        }
        if (type != null) {
            JsonString.append(name(json, "Content-Type"), type);
        }
        if (hasState) {
            number(json, RequestTransport.REVISION, revision);
        }
        if (common != null && hasState && cellId != null) {
            if (common.isKnown(new Source(epoch, replica, cellId))) {
                json.append("},\"common\":true");
                return;
            }
            json.append("},\"common\":{");
        }
        if (hasState) {
            number(json, RequestTransport.EPOCH, epoch);
            number(json, RequestTransport.REPLICA, replica);
        }
        if (cellId != null) {
            JsonString.append(name(json, RequestTransport.CELL_ID), cellId);
        }
        json.append('}');
    }

    private static void number(StringBuilder json, String name, long value) {
        name(json, name).append('"').append(value).append('"');
    }

    /** The names are constants of the server, and have no characters that JSON must escape. */
    private static StringBuilder name(StringBuilder json, String name) {
        boolean isFirst = json.charAt(json.length() - 1) == '{';
        return json.append(isFirst ? "\"" : ",\"").append(name).append("\":");
    }
}
