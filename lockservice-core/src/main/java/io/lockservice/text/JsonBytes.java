package io.lockservice.text;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Joins pieces of JSON in UTF-8. Both ends of a channel write their messages with it. Its owner uses it again for each message, so
 * that writing allocates nothing. Not thread-safe.
 */
public final class JsonBytes {
    private static final int FIRST_BYTES = 32;

    /** Enough for every message of a channel. */
    private static final int MAX_KEPT_BYTES = 64 << 10;

    private static final int ESCAPE_BYTES = 6;
    private static final String BASE64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    private byte[] bytes = new byte[FIRST_BYTES];
    private int length;

    /** Begins the next text. */
    public JsonBytes clear() {
        if (bytes.length > MAX_KEPT_BYTES) {
            bytes = new byte[FIRST_BYTES];
        }
        length = 0;
        return this;
    }

    /** Adds ASCII text without escaping it. */
    public JsonBytes plain(String ascii) {
        int at = extend(ascii.length());
        for (int i = 0; i < ascii.length(); i++) {
            bytes[at + i] = (byte) ascii.charAt(i);
        }
        return this;
    }

    /** Adds a number. */
    public JsonBytes number(long number) {
        if (number < 0) {
            plain("-");
        }
        int digits = 1;
        for (long left = number / 10; left != 0; left /= 10) {
            digits++;
        }
        int first = extend(digits);
        long left = number;
        for (int at = length - 1; at >= first; at--) {
            bytes[at] = (byte) ('0' + Math.abs(left % 10));
            left /= 10;
        }
        return this;
    }

    /** Adds a JSON string. */
    public JsonBytes quoted(String text) {
        plain("\"");
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            i += Character.charCount(character);
            makeRoom(ESCAPE_BYTES);
            if (character < ' ') {
                plain("\\u00");
                bytes[length++] = (byte) Character.forDigit(character >> 4, 16);
                bytes[length++] = (byte) Character.forDigit(character & 0xF, 16);
            } else {
                if (character == '"' || character == '\\') {
                    bytes[length++] = '\\';
                }
                length = Utf8.write(character, bytes, length);
            }
        }
        return plain("\"");
    }

    /** Adds {@code count} bytes that the caller then puts into {@link #array}, and returns the index of the first one. */
    public int extend(int count) {
        makeRoom(count);
        length += count;
        return length - count;
    }

    /** Replaces the bytes from the index {@code from} to the end with their Base64 (RFC 4648), padded. */
    public JsonBytes toBase64(int from) {
        int count = length - from;
        int groups = (count + 2) / 3;
        int padding = 3 * groups - count;
        extend(4 * groups - count);
        Arrays.fill(bytes, from + count, from + count + padding, (byte) 0);
        // From the end, so that no byte is overwritten before it is read.
        for (int group = groups - 1; group >= 0; group--) {
            int in = from + 3 * group;
            int out = from + 4 * group;
            int bits = ((bytes[in] & 0xFF) << 16) | ((bytes[in + 1] & 0xFF) << 8) | (bytes[in + 2] & 0xFF);
            for (int i = 0; i < 4; i++) {
                bytes[out + i] = (byte) BASE64.charAt((bits >>> (18 - 6 * i)) & 0x3F);
            }
        }
        Arrays.fill(bytes, length - padding, length, (byte) '=');
        return this;
    }

    /** The length of the text in bytes. */
    public int length() {
        return length;
    }

    /** The array that begins with the text. It is valid until the text changes, so copy what must stay. */
    public byte[] array() {
        return bytes;
    }

    /** The text. */
    @Override
    public String toString() {
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    private void makeRoom(int more) {
        if (length + more > bytes.length) {
            // A power of two, so that the buffer for the largest message is still kept.
            bytes = Arrays.copyOf(bytes, 2 * Integer.highestOneBit(length + more - 1));
        }
    }
}
