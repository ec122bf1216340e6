package io.lockservice.text;

/**
 * UTF-8 in arrays that the caller owns. The methods of {@link String} give the same results, but allocate an array for each text.
 * Like them, this class encodes half of a surrogate pair as a question mark.
 */
public final class Utf8 {
    /** The most bytes that one character takes. */
    private static final int MAX_BYTES = 4;

    private Utf8() {}

    /** The length of {@code text} in bytes. */
    public static int length(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            bytes += length(character);
            i += Character.charCount(character);
        }
        return bytes;
    }

    private static int length(int character) {
        if (character < 0x80 || isSurrogate(character)) {
            return 1;
        }
        return character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
    }

    /** Writes {@code text} from the index {@code at}, and returns the index after it. */
    public static int write(String text, byte[] to, int at) {
        int end = at;
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            end = write(character, to, end);
            i += Character.charCount(character);
        }
        return end;
    }

    /** Writes one code point from the index {@code at}, and returns the index after it. */
    static int write(int character, byte[] to, int at) {
        int length = length(character);
        if (length == 1) {
            to[at] = (byte) (character < 0x80 ? character : '?');
            return at + 1;
        }
        int rest = character;
        for (int i = length - 1; i > 0; i--) {
            to[at + i] = (byte) (0x80 | (rest & 0x3F));
            rest >>>= 6;
        }
        // The first byte begins with as many ones as there are bytes.
        to[at] = (byte) ((0xFF00 >>> length) | rest);
        return at + length;
    }

    /** Whether the first {@code length} bytes are UTF-8 (RFC 3629). */
    public static boolean isValid(byte[] bytes, int length) {
        int at = 0;
        while (at < length) {
            if (bytes[at] >= 0) {
                at++;
                continue;
            }
            int size = Integer.numberOfLeadingZeros(~bytes[at] << 24);
            if (size < 2 || size > MAX_BYTES || size > length - at) {
                return false;
            }
            int character = bytes[at] & (0x7F >>> size);
            for (int i = 1; i < size; i++) {
                if ((bytes[at + i] & 0xC0) != 0x80) {
                    return false;
                }
                character = (character << 6) | (bytes[at + i] & 0x3F);
            }
            // Another length means a surrogate, or more bytes than the character needs.
            if (length(character) != size || character > Character.MAX_CODE_POINT) {
                return false;
            }
            at += size;
        }
        return true;
    }

    private static boolean isSurrogate(int character) {
        return character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE;
    }
}
