package io.lockservice.server.http.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text of one chunk, of joined chunks and of separate chunks behaves the same. */
final class LongJsonTextTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 10_000, 200_000})
    void textCanBeCopiedAndExtendedAfterItWasSent(int repeats) {
        String value = "abcdefg".repeat(repeats);
        String expected = '"' + value + '"';
        Buffer text = JsonText.value(json -> json.writeString(value));
        // Netty releases what it has sent, but a cache may send the text again.
        ((BufferInternal) text).getByteBuf().release();

        assertEquals(expected, Buffer.buffer().appendBuffer(text).toString());
        assertEquals(expected.substring(1), text.slice(1, text.length()).toString());
        assertEquals(expected + "\n", text.appendString("\n").toString());
    }
}
