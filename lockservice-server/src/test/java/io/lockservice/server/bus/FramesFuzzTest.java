package io.lockservice.server.bus;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.replica.CellId;
import io.lockservice.server.fuzz.Fuzz;
import io.lockservice.text.LogThrottle;
import io.lockservice.wire.WireException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Almost valid envelopes with a sound checksum, and almost valid frames around them. */
class FramesFuzzTest {
    private static final int INPUTS = 10_000;

    @Test
    void envelopes() {
        List<byte[]> examples = List.of(
                unsealed(new Envelope("paris", 1, new Incarnation(1_700_000_000, -5), 300, List.of(new byte[] {1, 2}))),
                unsealed(new Envelope(9, "a", new CellId(-3), 2, new Incarnation(2, 7), 3, List.of(new byte[1]))),
                unsealed(new Envelope(
                        1, "a", CellId.NONE, 255, new Incarnation(2, 7), 3, List.of(new byte[0], new byte[200]))));
        Fuzz.run(INPUTS, examples, WireException.class, input -> {
            Envelope opened = Envelope.open(sealed(input));
            Envelope again = Envelope.open(opened.seal());
            assertEquals(opened.cell(), again.cell());
            assertEquals(opened.messages().size(), again.messages().size());
        });
    }

    private static byte[] unsealed(Envelope envelope) {
        byte[] sealed = envelope.seal();
        return Arrays.copyOf(sealed, sealed.length - Integer.BYTES);
    }

    private static byte[] sealed(byte[] input) {
        CRC32C crc = new CRC32C();
        crc.update(input);
        return ByteBuffer.allocate(input.length + Integer.BYTES)
                .put(input)
                .putInt((int) crc.getValue())
                .array();
    }

    /** What passes is unchanged, and each frame in it has a length that replicas send. */
    @Test
    void frames() {
        Logger log = Logger.getLogger(FrameLimit.class.getName());
        log.setLevel(Level.OFF);
        List<byte[]> examples = List.of(frames(1, 2, 3), frames(300), frames(5, 70, 1, 1));
        Fuzz.run(INPUTS, examples, WireException.class, input -> {
            EmbeddedChannel connection = new EmbeddedChannel(new FrameLimit(LogThrottle.forFailures(System::nanoTime)));
            int cut = input.length / 3;
            connection.writeInbound(Unpooled.copiedBuffer(input, 0, cut));
            if (connection.isOpen()) {
                connection.writeInbound(Unpooled.copiedBuffer(input, cut, input.length - cut));
            }
            ByteBuf passed = Unpooled.buffer();
            for (ByteBuf next = connection.readInbound(); next != null; next = connection.readInbound()) {
                passed.writeBytes(next);
                next.release();
            }
            if (!connection.isOpen()) {
                throw new WireException("the connection was closed");
            }
            byte[] whole = new byte[passed.readableBytes()];
            passed.getBytes(0, whole);
            assertArrayEquals(input, whole);
            while (passed.readableBytes() >= Integer.BYTES) {
                int length = passed.readInt();
                assertTrue(length > 0 && length <= FrameLimit.MAX_BYTES, () -> "a length of " + length);
                passed.skipBytes(Math.min(length, passed.readableBytes()));
            }
            connection.finishAndReleaseAll();
        });
        log.setLevel(null);
    }

    private static byte[] frames(int... lengths) {
        ByteBuffer frames = ByteBuffer.allocate(
                Arrays.stream(lengths).map(each -> each + Integer.BYTES).sum());
        for (int length : lengths) {
            frames.putInt(length).put(new byte[length]);
        }
        return frames.array();
    }
}
