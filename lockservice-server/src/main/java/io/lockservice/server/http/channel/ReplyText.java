package io.lockservice.server.http.channel;

import io.lockservice.server.http.transport.RequestTransport;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a reply as one message, or as several if it is too large. */
final class ReplyText {
    /** Bytes of the body in each message of a large reply. In Base64 they leave enough space for the other fields. */
    private static final int PIECE_BYTES = 18_000;

    /** The first piece fits into one packet. So a client on a thin line sees at once that its reply is coming, and asks for no copy. */
    private static final int FIRST_PIECE_BYTES = 600;

    private ReplyText() {}

    /** Writes a reply. {@code each} gets the messages in order, in UTF-8. */
    static void write(
            long id, int status, ReplyHeaders headers, RequestTransport.@Nullable Body body, Consumer<byte[]> each) {
        String begin = "{\"id\":" + id;
        String head = begin + ",\"status\":" + status + ",\"headers\":";
        if (body == null) {
            each.accept(utf8(head + headers.json(null) + "}"));
            return;
        }
        Buffer bytes = body.bytes();
        if (body.type().startsWith("application/") && body.type().endsWith("json")) {
            byte[] before = utf8(head + headers.json(null) + ",\"body\":");
            if (before.length + bytes.length() < ChannelSettings.MAX_MESSAGE_BYTES) {
                byte[] message = Arrays.copyOf(before, before.length + bytes.length() + 1);
                bytes.getBytes(message, before.length);
                message[message.length - 1] = '}';
                each.accept(message);
                return;
            }
        }
        int from = 0;
        do {
            int to = Math.min(
                    bytes.length(), from == 0 && bytes.length() > PIECE_BYTES ? FIRST_PIECE_BYTES : from + PIECE_BYTES);
            String before = from == 0 ? head + headers.json(body.type()) : begin;
            String chunk = Base64.getEncoder().encodeToString(bytes.getBytes(from, to));
            each.accept(utf8(before + ",\"base64\":\"" + chunk + (to < bytes.length() ? "\",\"more\":true}" : "\"}")));
            from = to;
        } while (from < bytes.length());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
