package io.lockservice.server.http.channel;

import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a reply as one message, or as several if it is too large. Not thread-safe. One writer can serve any number of channels. */
final class ReplyText {
    /** Bytes of the body in each message of a large reply. In Base64 they leave enough space for the other fields. */
    private static final int PIECE_BYTES = 18_000;

    /** The first piece fits into one packet, so a client on a slow connection sees immediately that its reply is arriving. */
    private static final int FIRST_PIECE_BYTES = 600;

    private static final byte[] END = utf8("}");
    private static final byte[] END_OF_LAST_PIECE = utf8("\"}");
    private static final byte[] END_OF_PIECE = utf8("\",\"more\":true}");

    /** The current message up to its body. */
    private final StringBuilder head = new StringBuilder();

    /**
     * Writes a reply.
     *
     * @param common see {@link ReplyHeaders#appendTo}
     * @param hasBinaryChunks whether each message after the first is a {@link BinaryChunk}
     * @param each gets the messages in order
     */
    void write(
            long id,
            int status,
            ReplyHeaders headers,
            @Nullable CommonHeaders common,
            boolean hasBinaryChunks,
            RequestTransport.@Nullable Body body,
            Consumer<byte[]> each) {
        begin(id).append(",\"status\":").append(status);
        if (body == null) {
            headers.appendTo(head, null, common);
            each.accept(utf8(head.append('}').toString()));
        } else if (isJson(body) && body.bytes().length() <= ChannelSettings.MAX_JSON_BODY_BYTES) {
            headers.appendTo(head, null, common);
            each.accept(message(head.append(",\"body\":"), body.bytes().getBytes(), END));
        } else {
            headers.appendTo(head, body.type(), common);
            writePieces(id, body.bytes(), hasBinaryChunks, each);
        }
    }

    private static boolean isJson(RequestTransport.Body body) {
        return body.type().startsWith("application/") && body.type().endsWith("json");
    }

    private void writePieces(long id, Buffer bytes, boolean isBinary, Consumer<byte[]> each) {
        int length = bytes.length();
        int from = length > PIECE_BYTES ? FIRST_PIECE_BYTES : length;
        each.accept(piece(head, bytes, 0, from));
        while (from < length) {
            int to = Math.min(length, from + (isBinary ? BinaryChunk.MAX_BYTES : PIECE_BYTES));
            each.accept(isBinary ? BinaryChunk.write(id, bytes, from, to) : piece(begin(id), bytes, from, to));
            from = to;
        }
    }

    private static byte[] piece(StringBuilder head, Buffer bytes, int from, int to) {
        return message(
                head.append(",\"base64\":\""),
                Base64.getEncoder().encode(bytes.getBytes(from, to)),
                to < bytes.length() ? END_OF_PIECE : END_OF_LAST_PIECE);
    }

    private StringBuilder begin(long id) {
        head.setLength(0);
        return head.append("{\"id\":").append(id);
    }

    private static byte[] message(StringBuilder head, byte[] body, byte[] end) {
        byte[] before = utf8(head.toString());
        byte[] message = Arrays.copyOf(before, before.length + body.length + end.length);
        System.arraycopy(body, 0, message, before.length, body.length);
        System.arraycopy(end, 0, message, before.length + body.length, end.length);
        return message;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
