package io.lockservice.client.transport.channel;

import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Call;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Divides a call into one or more messages. A JSON body is sent as it is if it fits into one message, and any other
 * short body as Base64. A long body is sent in chunks, which are binary if the replica supports that. Files are never
 * sent as JSON, because they must be stored unchanged. This class must be used only on the client's event loop.
 */
final class RequestMessages {
    private static final int MAX_HEAD_BYTES = 7 * 1024;
    private static final int MAX_JSON_BYTES = 24 * 1024;
    // A multiple of three, so that Base64 has no padding between parts. With the head, it fits into one message.
    private static final int CHUNK_BYTES = 15 * 1024;
    private static final String FILES = Paths.FILES + "/";
    private static final String JSON = "application/json";
    private static final Pattern KEEP_ALIVE = Pattern.compile(Paths.SESSIONS + "/[!-.0-~]*/keepalive");
    private static final Buffer NO_BODY = Buffer.buffer(0);

    private final Call call;
    private final Buffer body;
    private final boolean isJson;
    private final boolean isKeepAlive;

    private int from;
    private boolean begun;

    /**
     * The length of the next message if it did not fit into the window, and otherwise 0. {@link #next} does not encode
     * the message again until it fits.
     */
    private int neededBytes;

    private RequestMessages(Call call) {
        this.call = call;
        this.body = Objects.requireNonNullElse(call.body(), NO_BODY);
        this.isJson = !call.path().startsWith(FILES)
                && body.length() <= MAX_JSON_BYTES
                && isJson(call.headers().getIgnoringCase("Content-Type"))
                && (call.isJson() || JsonValidator.canBeSpliced(body.getBytes()));
        this.isKeepAlive = call.method().equals(HttpMethod.POST)
                && body.length() <= CHUNK_BYTES
                && KEEP_ALIVE.matcher(call.path()).matches();
    }

    /**
     * Returns the messages of a call, or null if the call cannot be sent on a channel with this {@code authorization}.
     */
    static @Nullable RequestMessages of(Call call, @Nullable String authorization) {
        boolean sameCaller = Objects.equals(call.headers().getIgnoringCase("Authorization"), authorization);
        return sameCaller && RequestWriter.maxHeadBytes(call) <= MAX_HEAD_BYTES ? new RequestMessages(call) : null;
    }

    /** Returns whether this is a keep-alive, which counts neither towards the window nor as a request in progress. */
    boolean isKeepAlive() {
        return isKeepAlive;
    }

    /**
     * Returns the next message as text and marks it as written, or returns null if it is longer than {@code roomBytes}. Every
     * call has at least one message.
     */
    @Nullable
    String next(long id, long roomBytes, RequestWriter writer) {
        if (neededBytes > roomBytes) {
            return null;
        }
        int to = isJson ? body.length() : Math.min(body.length(), from + CHUNK_BYTES);
        if (to < body.length() && writer.hasBinaryChunks()) {
            // The whole body follows in binary chunks.
            to = from;
        }
        writer.begin(id);
        if (!begun) {
            writer.head(call, isJson, isKeepAlive);
        }
        if (isJson) {
            writer.json(body);
        } else if (body.length() > 0) {
            writer.base64(body, from, to);
        }
        if (writer.messageBytes() > roomBytes) {
            neededBytes = writer.messageBytes();
            return null;
        }
        neededBytes = 0;
        begun = true;
        from = to;
        return writer.finish();
    }

    /** Does the same as {@link #next}, for a message after the first one on a channel with binary chunks. */
    @Nullable
    Buffer nextBinary(long id, long roomBytes) {
        int start = from;
        int to = Math.min(body.length(), start + BinaryChunk.MAX_CONTENT_BYTES);
        if (BinaryChunk.HEAD_BYTES + to - start > roomBytes) {
            return null;
        }
        from = to;
        return BinaryChunk.write(id, body, start, to);
    }

    /** Returns whether any message has been written. */
    boolean isBegun() {
        return begun;
    }

    /** Returns whether all messages were written. */
    boolean isComplete() {
        return begun && from == body.length();
    }

    private static boolean isJson(@Nullable String contentType) {
        return contentType != null
                && (contentType.equals(JSON)
                        || contentType.split(";", 2)[0].strip().equalsIgnoreCase(JSON));
    }
}
