package io.lockservice.client.transport.channel;

import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Headers;
import io.lockservice.text.JsonString;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the request messages of one channel, one at a time, in a buffer that it reuses. If the replica supports it,
 * the headers that rarely change are sent only when they differ from those of the previous request. The messages must
 * therefore be sent in the order of {@link #finish}. This class must be used only on the client's event loop.
 */
final class RequestWriter {
    private static final List<String> COMMON =
            List.of("Lockservice-Session", Call.CELL_ID, "Lockservice-Timeout-Ms", "Lockservice-View", "Prefer");

    /** The replica remembers values of at most this length in total. */
    private static final int MAX_COMMON_CHARS = 512;

    private static final int USUAL_BYTES = 1024;
    private static final int LONGEST_ESCAPE = 6;

    /** Two pairs of quotes, a colon and a comma. */
    private static final int HEADER_PUNCTUATION = 6;

    private final Incoming.Hello replica;

    /** The values of the common headers that the replica remembers, in the order of {@link #COMMON}. */
    private final @Nullable String[] remembered = new String[COMMON.size()];

    /** The values of the common headers that the replica will remember after the current message. */
    private final @Nullable String[] common = new String[COMMON.size()];

    private byte[] message = new byte[USUAL_BYTES];
    private byte[] chunk = new byte[0];
    private byte[] base64 = new byte[0];
    private int length;

    RequestWriter(Incoming.Hello replica) {
        this.replica = replica;
    }

    /** Returns whether the messages after the first one of a request are {@link BinaryChunk}s. */
    boolean hasBinaryChunks() {
        return replica.binaryChunks();
    }

    /** Returns an upper bound for the bytes that the method, the path and the headers of a call need. */
    static int maxHeadBytes(Call call) {
        return maxBytes(call.method().name())
                + maxBytes(call.path())
                + call.headers()
                        .sum((name, value) ->
                                isAuthorization(name) ? 0 : maxBytes(name) + maxBytes(value) + HEADER_PUNCTUATION);
    }

    private static int maxBytes(String text) {
        return isPlain(text) ? text.length() : LONGEST_ESCAPE * text.length();
    }

    /** Starts a message, and discards the previous one if it was not finished. */
    void begin(long id) {
        length = 0;
        System.arraycopy(remembered, 0, common, 0, common.length);
        ascii("{\"id\":");
        ascii(Long.toString(id));
    }

    /**
     * Adds the method, the path and the headers. The channel has its own authorization, and a JSON body needs no
     * content type.
     *
     * @param isKeepAlive whether the message may overtake others at the replica, so that it must not refer to them
     */
    void head(Call call, boolean isJson, boolean isKeepAlive) {
        ascii(",\"method\":");
        string(call.method().name());
        ascii(",\"path\":");
        string(call.path());
        boolean hasCommon = replica.commonHeaders() && !isKeepAlive && commonHeaders(call.headers());
        int before = length;
        ascii(",\"headers\":{");
        int start = length;
        call.headers().forEach((name, value) -> {
            boolean isOmitted = (hasCommon && COMMON.contains(name))
                    || isAuthorization(name)
                    || (isJson && name.equalsIgnoreCase("Content-Type"));
            if (!isOmitted) {
                header(name, value, start);
            }
        });
        if (length == start) {
            length = before;
        } else {
            ascii("}");
        }
    }

    /** Adds the field {@code common} if the call has common headers that the replica can remember, and says whether it did. */
    private boolean commonHeaders(Headers headers) {
        int chars = 0;
        for (int i = 0; i < common.length; i++) {
            String value = headers.get(COMMON.get(i));
            common[i] = value;
            chars += value == null ? 0 : value.length();
        }
        boolean isUsed = chars > 0 && chars <= MAX_COMMON_CHARS;
        if (!isUsed) {
            System.arraycopy(remembered, 0, common, 0, common.length);
        } else if (Arrays.equals(common, remembered)) {
            ascii(",\"common\":true");
        } else {
            ascii(",\"common\":{");
            int start = length;
            for (int i = 0; i < common.length; i++) {
                String value = common[i];
                if (value != null) {
                    header(COMMON.get(i), value, start);
                }
            }
            ascii("}");
        }
        return isUsed;
    }

    private void header(String name, String value, int objectStart) {
        ascii(length == objectStart ? "" : ",");
        string(name);
        ascii(":");
        string(value);
    }

    /** Adds a body that is valid JSON. */
    void json(Buffer body) {
        ascii(",\"body\":");
        reserve(body.length());
        body.getBytes(0, body.length(), message, length);
        length += body.length();
    }

    /** Adds the bytes of {@code body} between {@code from} and {@code to}, and says whether more will follow. */
    void base64(Buffer body, int from, int to) {
        // Java's encoder takes only whole arrays.
        if (chunk.length != to - from) {
            chunk = new byte[to - from];
        }
        int encodedBytes = Math.ceilDiv(chunk.length, 3) * 4;
        if (base64.length < encodedBytes) {
            base64 = new byte[encodedBytes];
        }
        body.getBytes(from, to, chunk, 0);
        ascii(",\"base64\":\"");
        bytes(base64, Base64.getEncoder().encode(chunk, base64));
        ascii(to < body.length() ? "\",\"more\":true" : "\"");
    }

    /** Returns the length in UTF-8 of the message that {@link #finish} would return, or has just returned. */
    int messageBytes() {
        return length + 1;
    }

    /** Returns the message. The caller must send it. */
    String finish() {
        System.arraycopy(common, 0, remembered, 0, common.length);
        reserve(1);
        message[length] = '}';
        return new String(message, 0, messageBytes(), StandardCharsets.UTF_8);
    }

    private void string(String text) {
        if (isPlain(text)) {
            ascii("\"");
            ascii(text);
            ascii("\"");
        } else {
            byte[] escaped = JsonString.of(text).getBytes(StandardCharsets.UTF_8);
            bytes(escaped, escaped.length);
        }
    }

    @SuppressWarnings("deprecation") // The method is deprecated because it is correct only for such text.
    private void ascii(String text) {
        reserve(text.length());
        text.getBytes(0, text.length(), message, length);
        length += text.length();
    }

    private void bytes(byte[] source, int count) {
        reserve(count);
        System.arraycopy(source, 0, message, length, count);
        length += count;
    }

    private void reserve(int count) {
        if (length + count > message.length) {
            message = Arrays.copyOf(message, length + count + USUAL_BYTES);
        }
    }

    /** Returns whether each character of {@code text} is one byte in a JSON string. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each > '~' || each == '"' || each == '\\') {
                return false;
            }
        }
        return true;
    }

    private static boolean isAuthorization(String name) {
        return name.equalsIgnoreCase("Authorization");
    }
}
