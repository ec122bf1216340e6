package io.lockservice.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.codec.Values;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ContentTest {
    @Test
    void aDecodedContentHasTheSameBytesInShortArrays() {
        for (int length : new int[] {1, 32_768, 32_769, 65_535, 65_536, 530_000}) {
            byte[] bytes = new byte[length];
            new Random(length).nextBytes(bytes);
            byte[] encoded = new WireWriter().bytes(bytes).toBytes();

            Content decoded = Values.content(new WireReader(encoded));

            decoded.forEachPiece(piece -> assertTrue(piece.length <= 32_768));
            assertEquals(new Content(bytes), decoded);
            assertEquals(Content.inPieces(bytes), decoded);
            assertEquals(new Content(bytes).hashCode(), decoded.hashCode());
            WireWriter out = new WireWriter();
            Values.content(out, decoded);
            assertArrayEquals(encoded, out.toBytes());
            WireWriter measure = WireWriter.measuring();
            Values.content(measure, decoded);
            assertEquals(encoded.length, measure.length());
            bytes[length - 1]++;
            assertNotEquals(Content.inPieces(bytes), decoded);
        }
    }
}
