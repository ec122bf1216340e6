package io.lockservice.server.http.channel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ProblemException;
import io.lockservice.server.fuzz.Fuzz;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Almost valid messages of a client. */
class MessagesFuzzTest {
    private static final int INPUTS = 10_000;

    private final MessageReader reader = new MessageReader();
    private final CommonHeaders common = new CommonHeaders();

    @Test
    void messages() {
        List<byte[]> examples = Stream.of(
                        "{\"id\":7,\"method\":\"PUT\",\"path\":\"/v1/locks/ls/local/a\",\"headers\":"
                                + "{\"Lockservice-Session\":\"s1\",\"Accept\":\"*/*\"},\"body\":{\"waitMs\":5,\"note\":\"é\"}}",
                        "{\"id\":8,\"method\":\"PUT\",\"path\":\"/v1/files/ls/local/a\",\"base64\":\"aGVsbG8=\",\"more\":true}",
                        "{\"id\":8,\"base64\":\"aGVsbG8=\"}",
                        "{\"id\":9,\"method\":\"POST\",\"path\":\"/v1/txn\",\"body\":[ [1, 2.5e3], null, \"\\u00e9\" ]}",
                        "{\"id\":10,\"method\":\"GET\",\"path\":\"/v1/cell\",\"common\":{\"Lockservice-Session\":\"s1\"}}",
                        "{\"id\":11,\"method\":\"GET\",\"path\":\"/v1/cell\",\"headers\":{\"Accept\":\"*/*\"},\"common\":true}",
                        "{\"cancel\":7}",
                        "{\"credit\":65536}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
        Fuzz.run(INPUTS, examples, ProblemException.class, input -> {
            if (read(input) instanceof Message.Part part) {
                if (part.problem() != null) {
                    throw new ProblemException(part.problem());
                }
                if (!part.more()
                        && part.body().length > 0
                        && new String(input, StandardCharsets.UTF_8).contains("body")) {
                    assertArrayEquals(part.body(), bodyOf(part.body()));
                }
            }
        });
    }

    @Test
    void binaryChunks() {
        Buffer body = Buffer.buffer("hello");
        List<byte[]> examples =
                List.of(BinaryChunk.write(7, body, 0, 3), BinaryChunk.write(Message.MAX_ID, body, 3, 5));
        Fuzz.run(INPUTS, examples, ProblemException.class, input -> {
            Message.Part part = BinaryChunk.read(Unpooled.wrappedBuffer(input));
            Buffer whole = Buffer.buffer(part.body()).appendString(part.more() ? "rest" : "");
            assertArrayEquals(input, BinaryChunk.write(part.id(), whole, 0, part.body().length));
        });
    }

    private Message read(byte[] message) {
        // The connection refuses a longer message before it is parsed.
        int length = Math.min(message.length, ChannelSettings.MAX_MESSAGE_BYTES);
        return reader.read(Unpooled.wrappedBuffer(message, 0, length), common);
    }

    /** The body of a message with {@code body}. A body is copied as it is, so it must be a value on its own. */
    private byte[] bodyOf(byte[] body) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        message.writeBytes("{\"id\":1,\"body\":".getBytes(StandardCharsets.US_ASCII));
        message.writeBytes(body);
        message.write('}');
        return assertInstanceOf(Message.Part.class, read(message.toByteArray())).body();
    }
}
