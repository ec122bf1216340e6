package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Content;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.server.channel.WebSocketWire;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The binary messages of a channel, which continue large bodies. */
@Timeout(60)
final class BinaryChunksTest extends ResourceTest {
    private static final String WRITE =
            "{'id':7,'method':'PUT','path':'/v1/files/ls/local/a','base64':'YQ==','more':true}";

    private WebSocketWire wire;

    @BeforeEach
    void openChannel() throws IOException {
        wire = new WebSocketWire(server.url());
        wire.open("Lockservice-Chunks: binary");
        assertTrue(readJson().getJsonObject("hello").getBoolean("binaryChunks"));
    }

    @AfterEach
    void closeChannel() throws IOException {
        wire.close();
    }

    @Test
    void receivesABodyInBothForms() throws IOException {
        replica.keepSilent();
        send(WRITE);
        byte[] fragmented = chunk(7, 1, "bc");
        wire.send(WebSocketWire.BINARY, false, Buffer.buffer(fragmented).getBytes(0, 4));
        wire.send(WebSocketWire.CONTINUATION, true, Buffer.buffer(fragmented).getBytes(4, fragmented.length));
        send("{'id':7,'base64':'ZA==','more':true}");
        wire.send(WebSocketWire.BINARY, true, chunk(7, 0, "e"));

        Request.WriteFile write =
                assertInstanceOf(Request.WriteFile.class, replica.next().call().request());
        assertEquals("abcde", new String(write.content().bytes(), StandardCharsets.UTF_8));
    }

    @Test
    void appliesTheLimitOfAFile() throws IOException {
        send(WRITE);
        JsonObject message = new JsonObject();
        // The replica returns credit for each of these chunks, until it rejects the body.
        while (!message.containsKey("status")) {
            wire.send(WebSocketWire.BINARY, true, chunk(7, 1, "x".repeat(32_759)));
            message = readJson();
        }
        assertEquals("content-too-large", message.getJsonObject("body").getString("code"));
        assertEquals(0, replica.calls());
    }

    @Test
    void rejectsAChunkOfNoRequest() throws IOException {
        wire.send(WebSocketWire.BINARY, true, chunk(8, 0, "x"));
        assertEquals(400, readJson().getInteger("status"));
    }

    @Test
    void sendsAllChunksAfterTheFirstAsBinaryMessages() throws IOException {
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        replica.answer(_ -> new Reply.Node(file("/ls/paris/a", content.length), new Content(content)));
        send("{'id':9,'method':'GET','path':'/v1/files/ls/local/a'}");

        JsonObject first = readJson();
        Buffer received = Buffer.buffer(Base64.getDecoder().decode(first.getString("base64")));
        for (boolean more = first.getBoolean("more"); more; ) {
            WebSocketWire.Frame frame = wire.read();
            assertEquals(WebSocketWire.BINARY, frame.opcode());
            assertEquals(9, frame.payload().getLong(0));
            assertTrue(frame.payload().length() <= 32 << 10);
            more = frame.payload().getByte(8) == 1;
            received.appendBuffer(frame.payload().slice(9, frame.payload().length()));
        }
        assertArrayEquals(content, received.getBytes());
    }

    private static byte[] chunk(long id, int more, String text) {
        return Buffer.buffer()
                .appendLong(id)
                .appendByte((byte) more)
                .appendString(text)
                .getBytes();
    }

    private void send(String message) throws IOException {
        wire.send(WebSocketWire.TEXT, true, message.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private JsonObject readJson() throws IOException {
        return new JsonObject(wire.read().text());
    }
}
