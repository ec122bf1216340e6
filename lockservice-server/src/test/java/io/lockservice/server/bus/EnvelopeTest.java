package io.lockservice.server.bus;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.replica.CellId;
import io.lockservice.wire.Version;
import io.lockservice.wire.WireException;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class EnvelopeTest {
    private static final Envelope ENVELOPE = new Envelope(
            "paris",
            255,
            new Incarnation(Long.MAX_VALUE, -5),
            300,
            List.of(new byte[] {1, 2, 3}, new byte[0], new byte[70_000]));

    @Test
    void opensWhatItSealed() {
        Envelope opened = Envelope.open(ENVELOPE.seal());
        assertEquals("paris", opened.cell());
        assertEquals(255, opened.sender());
        assertEquals(Long.MAX_VALUE, opened.incarnation().process());
        assertEquals(-5, opened.incarnation().data());
        assertEquals(300, opened.number());
        assertEquals(3, opened.messages().size());
        for (int i = 0; i < 3; i++) {
            assertArrayEquals(ENVELOPE.messages().get(i), opened.messages().get(i));
        }
    }

    /** A replica must recognize a peer of version 1, so that it can say why it refuses that peer. */
    @Test
    void anEnvelopeWithoutAVersionIsFromVersion1() {
        byte[] body = HexFormat.of().parseHex("0101610102000000000000000703010109");
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        byte[] sealed = ByteBuffer.allocate(body.length + Integer.BYTES)
                .put(body)
                .putInt((int) checksum.getValue())
                .array();
        assertEquals(Version.FIRST, Envelope.open(sealed).version());
    }

    @Test
    void theVersionStandsInSpareBitsOfTheSender() {
        assertEquals("0101618180808080808080800402000000000000000703010109", bytesOf(2));
        Envelope opened = Envelope.open(sealed(2));
        assertEquals(1, opened.sender());
        assertEquals(2, opened.version());
    }

    @Test
    void theIdOfTheCellFollowsFormatTwo() {
        CellId id = new CellId(0x8102030405060708L);
        byte[] sealed = new Envelope(9, "a", id, 1, new Incarnation(2, 7), 3, List.of(new byte[] {9})).seal();

        assertEquals(
                "028102030405060708" + bytesOf(9).substring(2), HexFormat.of().formatHex(sealed, 0, sealed.length - 4));
        assertEquals(id, Envelope.open(sealed).cellId());
    }

    private static String bytesOf(int version) {
        byte[] sealed = sealed(version);
        return HexFormat.of().formatHex(sealed, 0, sealed.length - 4);
    }

    private static byte[] sealed(int version) {
        return new Envelope(version, "a", CellId.NONE, 1, new Incarnation(2, 7), 3, List.of(new byte[] {9})).seal();
    }

    @Test
    void everyFlippedBitIsNoticed() {
        byte[] sealed =
                new Envelope("paris", 1, new Incarnation(2, 7), 3, List.of(new byte[] {1, 2, 3}, new byte[20])).seal();
        for (int bit = 0; bit < sealed.length * 8; bit++) {
            byte[] damaged = sealed.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(WireException.class, () -> Envelope.open(damaged));
        }
    }

    @Test
    void everyTruncationIsNoticed() {
        byte[] sealed =
                new Envelope("paris", 1, new Incarnation(2, 7), 3, List.of(new byte[] {1, 2, 3}, new byte[20])).seal();
        for (int length = 0; length < sealed.length; length++) {
            byte[] cut = Arrays.copyOf(sealed, length);
            assertThrows(WireException.class, () -> Envelope.open(cut));
        }
    }

    @Test
    void damageUnderAGoodChecksumIsAWireExceptionAndNothingElse() {
        Random random = new Random(3);
        byte[] sealed =
                new Envelope("paris", 1, new Incarnation(2, 7), 3, List.of(new byte[] {1, 2, 3}, new byte[20])).seal();
        int opened = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] damaged = sealed.clone();
            damaged[random.nextInt(sealed.length - 4)] = (byte) random.nextInt(256);
            damaged[random.nextInt(sealed.length - 4)] = (byte) random.nextInt(256);
            try {
                Envelope.open(withChecksum(damaged));
                opened++;
            } catch (WireException refused) {
                assertTrue(refused.getMessage() != null);
            }
        }
        assertTrue(opened > 0, "the checksum of this test is wrong");
    }

    @Test
    void otherFormatsAreRefused() {
        byte[] sealed = ENVELOPE.seal();
        sealed[0] = 3;
        WireException refused = assertThrows(WireException.class, () -> Envelope.open(withChecksum(sealed)));
        assertTrue(String.valueOf(refused.getMessage()).contains("format 3"));
    }

    @Test
    void theCodecCarriesTheBytesFromAnywhereInTheFrame() {
        EnvelopeCodec codec = new EnvelopeCodec();
        Buffer frame = Buffer.buffer("head");
        codec.encodeToWire(frame, new byte[] {1, 2, 3});
        assertArrayEquals(new byte[] {1, 2, 3}, codec.decodeFromWire(4, frame));
    }

    @Test
    void theCodecRefusesAFrameThatIsTooLarge() {
        EnvelopeCodec codec = new EnvelopeCodec();
        Buffer frame = Buffer.buffer(new byte[Envelope.MAX_BYTES + 1]);
        assertThrows(WireException.class, () -> codec.decodeFromWire(0, frame));
        assertEquals(Envelope.MAX_BYTES, codec.decodeFromWire(1, frame).length);
    }

    private static byte[] withChecksum(byte[] sealed) {
        CRC32C crc = new CRC32C();
        crc.update(sealed, 0, sealed.length - 4);
        ByteBuffer.wrap(sealed).putInt(sealed.length - 4, (int) crc.getValue());
        return sealed;
    }
}
