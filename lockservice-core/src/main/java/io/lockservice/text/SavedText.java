package io.lockservice.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Reads text that a person has saved. It must be UTF-8, and may begin with a byte order mark.
 *
 * <p>The message of each {@link IllegalArgumentException} continues a sentence that begins with the name of the file.
 */
public final class SavedText {
    private static final String BYTE_ORDER_MARK = "\ufeff";

    private SavedText() {}

    /**
     * The text in {@code bytes}, without a byte order mark.
     *
     * @throws IllegalArgumentException if the bytes have another encoding
     */
    public static String decode(byte[] bytes) {
        refuseWideEncodings(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        // An invalid byte has become a replacement character, which is encoded differently.
        int invalid = Arrays.mismatch(bytes, text.getBytes(StandardCharsets.UTF_8));
        if (invalid >= 0) {
            long line = 1
                    + IntStream.range(0, invalid).filter(i -> bytes[i] == '\n').count();
            throw new IllegalArgumentException("is not UTF-8 text, see line " + line
                    + "; if it is Latin-1 or Windows-1252 (ANSI), save it as UTF-8");
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /**
     * Throws if the bytes are UTF-16 or UTF-32, which Windows PowerShell writes by default. Without a byte order mark, such text can be
     * valid UTF-8, but its first character has a zero byte.
     */
    public static void refuseWideEncodings(byte[] bytes) {
        if (bytes.length < 2) {
            return;
        }
        int first = (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF);
        if (bytes[0] == 0 || bytes[1] == 0 || first == 0xFFFE || first == 0xFEFF) {
            boolean isUtf32 = bytes.length >= 4 && (first == 0 || (bytes[2] == 0 && bytes[3] == 0));
            throw new IllegalArgumentException("is " + (isUtf32 ? "UTF-32" : "UTF-16") + " text; save it as UTF-8");
        }
    }
}
