package io.lockservice.client.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BuffersTest {
    private final Buffer full = Buffer.buffer(4).appendString("abcd");

    @Test
    void aFullBufferIsNotCopied() {
        assertSame(Buffers.toRead(full), Buffers.toRead(full));
    }

    @Test
    void theResultHasOnlyTheBytesOfTheBuffer() {
        for (Buffer each : List.of(
                full, full.slice(0, 3), full.slice(1, 4), Buffer.buffer(9).appendString("a"), Buffer.buffer())) {
            assertArrayEquals(each.getBytes(), Buffers.toRead(each));
        }
    }
}
