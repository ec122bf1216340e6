package io.lockservice.client.transport.channel;

import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Call;
import io.lockservice.text.JsonBytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call as one or more messages. A JSON body is sent as it is if it fits into one message. Everything else is sent as
 * Base64, in several parts if it is long. Files are always sent as Base64, even if they contain JSON, because they must
 * be stored unchanged. Confined to the loop.
 */
final class RequestMessages {
    private static final int MAX_HEAD_BYTES = 7 * 1024;
    private static final int MAX_JSON_BYTES = 24 * 1024;
    // A multiple of three, so that Base64 has no padding between parts. With the head, it fits into one message.
    private static final int PIECE_BYTES = 15 * 1024;
    private static final String FILES = Paths.FILES + "/";
    private static final String JSON = "application/json";
    private static final Pattern KEEP_ALIVE = Pattern.compile(Paths.SESSIONS + "/[!-.0-~]*/keepalive");
    private static final Buffer NO_BODY = Buffer.buffer(0);

    private final Call call;
    private final JsonBytes text;
    private final Buffer body;
    private final boolean isJson;
    private final boolean isKeepAlive;
    private int from;
    private boolean begun;

    /** The length of the next message if there was no room for it, so that it is not written again and again. Else 0. */
    private int neededBytes;

    private RequestMessages(Call call, JsonBytes text) {
        this.call = call;
        this.text = text;
        this.body = Objects.requireNonNullElse(call.body(), NO_BODY);
        this.isJson = !call.path().startsWith(FILES)
                && body.length() <= MAX_JSON_BYTES
                && isJson(header(call, "Content-Type"))
                && JsonText.canBeSpliced(wholeBody());
        this.isKeepAlive = call.method().equals(HttpMethod.POST)
                && body.length() <= PIECE_BYTES
                && KEEP_ALIVE.matcher(call.path()).matches();
    }

    /**
     * The messages of a call; null if it cannot be sent on a channel with this {@code authorization}.
     *
     * @param text gets each message. All calls of a loop share it
     */
    static @Nullable RequestMessages of(Call call, @Nullable String authorization, JsonBytes text) {
        RequestMessages messages = new RequestMessages(call, text);
        text.clear();
        messages.addHead();
        boolean sameCaller = Objects.equals(header(call, "Authorization"), authorization);
        return text.length() <= MAX_HEAD_BYTES && sameCaller ? messages : null;
    }

    /** Whether this is a keep-alive, which counts neither towards the window nor as a request in progress. */
    boolean isKeepAlive() {
        return isKeepAlive;
    }

    /**
     * The next message, which then counts as written; null if it is longer than {@code roomBytes}. Every call has at least one.
     * Send it at once, because the next call on this loop overwrites it.
     */
    @Nullable
    JsonBytes next(long id, long roomBytes) {
        if (neededBytes > roomBytes) {
            return null;
        }
        int to = isJson ? body.length() : Math.min(body.length(), from + PIECE_BYTES);
        write(id, to);
        if (text.length() > roomBytes) {
            neededBytes = text.length();
            return null;
        }
        neededBytes = 0;
        begun = true;
        from = to;
        return text;
    }

    /** Whether a message was written. */
    boolean isBegun() {
        return begun;
    }

    /** Whether all messages were written. */
    boolean isComplete() {
        return begun && from == body.length();
    }

    private void write(long id, int to) {
        text.clear().plain("{\"id\":").number(id);
        if (!begun) {
            addHead();
        }
        if (isJson) {
            text.plain(",\"body\":");
            addBody(to);
        } else if (body.length() > 0) {
            text.plain(",\"base64\":\"").toBase64(addBody(to)).plain(to < body.length() ? "\",\"more\":true" : "\"");
        }
        text.plain("}");
    }

    private JsonBytes wholeBody() {
        text.clear();
        addBody(body.length());
        return text;
    }

    /** Adds what is not written yet of the body's first {@code to} bytes, and returns where that begins in the text. */
    private int addBody(int to) {
        int at = text.extend(to - from);
        body.getBytes(from, to, text.array(), at);
        return at;
    }

    private void addHead() {
        text.plain(",\"method\":").quoted(call.method().name());
        text.plain(",\"path\":").quoted(call.path());
        String before = ",\"headers\":{";
        for (Map.Entry<String, String> header : call.headers().entrySet()) {
            // The channel has its own authorization, and a JSON body needs no content type.
            if (!isNamed(header, "Authorization") && !(isJson && isNamed(header, "Content-Type"))) {
                text.plain(before).quoted(header.getKey()).plain(":").quoted(header.getValue());
                before = ",";
            }
        }
        if (before.equals(",")) {
            text.plain("}");
        }
    }

    private static boolean isJson(@Nullable String contentType) {
        return contentType != null
                && (contentType.equals(JSON)
                        || contentType.split(";", 2)[0].strip().equalsIgnoreCase(JSON));
    }

    private static @Nullable String header(Call call, String name) {
        for (Map.Entry<String, String> header : call.headers().entrySet()) {
            if (isNamed(header, name)) {
                return header.getValue();
            }
        }
        return null;
    }

    private static boolean isNamed(Map.Entry<String, String> header, String name) {
        return header.getKey().equalsIgnoreCase(name);
    }
}
