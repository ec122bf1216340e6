package io.lockservice.server.http.channel;

import io.lockservice.server.http.exchange.Carrier;
import io.lockservice.text.JsonBytes;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a reply as one message, or as several if it is too large. All of them use the same buffer. Not thread-safe. */
final class ReplyText {
    /** Bytes of the body in each message of a large reply. In Base64 they leave enough space for the other fields. */
    private static final int PIECE_BYTES = 18_000;

    private final JsonBytes text = new JsonBytes();

    /** Writes a reply. {@code each} gets the messages in order, and copies what it keeps. */
    void write(long id, int status, ReplyHeaders headers, Carrier.@Nullable Body body, Consumer<JsonBytes> each) {
        head(id, status, headers, null);
        if (body == null) {
            each.accept(text.plain("}"));
            return;
        }
        Buffer bytes = body.bytes();
        boolean json = body.type().startsWith("application/") && body.type().endsWith("json");
        if (json && text.plain(",\"body\":").length() + bytes.length() < ChannelSettings.MAX_MESSAGE_BYTES) {
            add(bytes, 0, bytes.length());
            each.accept(text.plain("}"));
        } else {
            head(id, status, headers, body.type());
            inBase64(id, bytes, each);
        }
    }

    private JsonBytes begin(long id) {
        return text.clear().plain("{\"id\":").number(id);
    }

    private void head(long id, int status, ReplyHeaders headers, @Nullable String type) {
        headers.write(begin(id).plain(",\"status\":").number(status).plain(",\"headers\":"), type);
    }

    private void inBase64(long id, Buffer bytes, Consumer<JsonBytes> each) {
        int from = 0;
        do {
            if (from > 0) {
                begin(id);
            }
            int to = Math.min(bytes.length(), from + PIECE_BYTES);
            text.plain(",\"base64\":\"").toBase64(add(bytes, from, to));
            each.accept(text.plain(to < bytes.length() ? "\",\"more\":true}" : "\"}"));
            from = to;
        } while (from < bytes.length());
    }

    /** Adds a part of {@code bytes}, and returns where it begins in the text. */
    private int add(Buffer bytes, int from, int to) {
        int at = text.extend(to - from);
        bytes.getBytes(from, to, text.array(), at);
        return at;
    }
}
