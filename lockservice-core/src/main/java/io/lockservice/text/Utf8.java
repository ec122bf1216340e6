package io.lockservice.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/** Measures and checks UTF-8. */
public final class Utf8 {
    /** Characters below this one are encoded as one byte with the same value. */
    public static final char FIRST_NON_ASCII = 0x80;

    private Utf8() {}

    /** The length of {@code text} in bytes. Half of a surrogate pair takes one byte, because it is encoded as a question mark. */
    public static int length(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= FIRST_NON_ASCII) {
                return text.getBytes(UTF_8).length;
            }
        }
        return text.length();
    }

    /** Whether {@code bytes} are UTF-8 (RFC 3629). */
    public static boolean isValid(byte[] bytes) {
        return !UTF_8.newDecoder()
                .decode(ByteBuffer.wrap(bytes), CharBuffer.allocate(bytes.length), true)
                .isError();
    }
}
