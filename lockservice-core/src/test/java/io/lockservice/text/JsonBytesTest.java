package io.lockservice.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonBytesTest {
    private final JsonBytes text = new JsonBytes();

    @Test
    void numbers() {
        for (long number : new long[] {0, 9, 10, -1, -10, Long.MAX_VALUE, Long.MIN_VALUE}) {
            assertEquals("[" + number, text.clear().plain("[").number(number).toString());
        }
    }

    @Test
    void stringsAreEscapedWhereverTheBufferGrows() {
        for (int before = 0; before < 70; before++) {
            String start = "x".repeat(before);
            assertEquals(
                    "\"" + start + "\\\"\\\\\\u001f\u00e4\ud83d\ude00?\"",
                    new JsonBytes()
                            .quoted(start + "\"\\\u001f\u00e4\ud83d\ude00\ud83d")
                            .toString());
        }
    }

    @Test
    void base64IsThatOfJavaWhateverTheBufferHeldBefore() {
        Random random = new Random(1);
        for (int length = 0; length < 100; length++) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            int from = text.clear().plain("[").extend(length);
            System.arraycopy(bytes, 0, text.array(), from, length);
            assertEquals(
                    "[" + Base64.getEncoder().encodeToString(bytes),
                    text.toBase64(from).toString());
        }
    }

    @Test
    void aVeryLargeBufferIsNotKept() {
        text.extend(1 << 20);
        assertTrue(text.clear().array().length < 1 << 10);
    }
}
