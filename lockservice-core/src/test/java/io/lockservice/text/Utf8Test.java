package io.lockservice.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class Utf8Test {
    /** The first and the last byte of every range in RFC 3629, section 4. */
    private static final byte[] EDGES = HexFormat.of().parseHex("007f808f909fa0bfc0c1c2dfe0e1ecedeeeff0f1f3f4f5f7f8ff");

    @Test
    void theLengthIsInBytes() {
        assertEquals(1 + 2 + 3 + 4 + 1, Utf8.length("a\u00e4\u20ac\ud83d\ude00\ud83d"));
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
                assertEquals(isKept, Utf8.isValid(start), () -> HexFormat.of().formatHex(start));
            }
        }
    }
}
