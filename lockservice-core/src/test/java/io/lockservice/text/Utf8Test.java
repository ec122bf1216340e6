package io.lockservice.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Logs and checkpoints hold these bytes, so they must be exactly those of Java's encoder. */
class Utf8Test {
    /** The first and the last byte of every range in RFC 3629, section 4. */
    private static final byte[] EDGES = HexFormat.of().parseHex("007f808f909fa0bfc0c1c2dfe0e1ecedeeeff0f1f3f4f5f7f8ff");

    @Test
    void everyCharacterIsWrittenAsJavaWritesIt() {
        StringBuilder all = new StringBuilder();
        for (int character = 0; character <= Character.MAX_CODE_POINT; character++) {
            all.appendCodePoint(character);
        }
        isWrittenAsByJava(all.toString());
    }

    @Test
    void soAreHalvesOfPairs() {
        for (String text : new String[] {"", "\ud83d", "\ude00", "a\ud83db", "\ude00\ud83d", "\ud83d\ud83d\ude00"}) {
            isWrittenAsByJava(text);
        }
    }

    @Test
    void bytesAreValidExactlyIfJavaDecodesThemWithoutLoss() {
        byte[] bytes = new byte[4];
        for (int each = 0; each < Math.pow(EDGES.length, bytes.length); each++) {
            for (int i = 0, rest = each; i < bytes.length; i++, rest /= EDGES.length) {
                bytes[i] = EDGES[rest % EDGES.length];
            }
            for (int length = 3; length <= bytes.length; length++) {
                byte[] start = Arrays.copyOf(bytes, length);
                boolean isKept = Arrays.equals(start, new String(start, UTF_8).getBytes(UTF_8));
                assertEquals(
                        isKept,
                        Utf8.isValid(bytes, length),
                        () -> HexFormat.of().formatHex(start));
            }
        }
    }

    private static void isWrittenAsByJava(String text) {
        byte[] written = new byte[Utf8.length(text)];
        assertEquals(written.length, Utf8.write(text, written, 0));
        assertArrayEquals(text.getBytes(UTF_8), written);
        assertTrue(Utf8.isValid(written, written.length));
    }
}
