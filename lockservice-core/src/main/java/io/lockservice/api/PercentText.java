package io.lockservice.api;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Percent-encoding of names (RFC 3986), except for {@code /}. */
public final class PercentText {
    private static final String UNENCODED_PUNCTUATION = "-._~/";

    private PercentText() {}

    /** Encodes the UTF-8 bytes of everything but letters, digits and {@code -._~/}. */
    public static String encode(String text) {
        if (needsNoEncoding(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length() + 16);
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (each & 0xFF);
            if (isUnencoded(c)) {
                out.append(c);
            } else {
                out.append('%')
                        .append(Character.toUpperCase(Character.forDigit(c >> 4, 16)))
                        .append(Character.toUpperCase(Character.forDigit(c & 15, 16)));
            }
        }
        return out.toString();
    }

    private static boolean needsNoEncoding(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isUnencoded(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUnencoded(char c) {
        return c < 128 && (Character.isLetterOrDigit(c) || UNENCODED_PUNCTUATION.indexOf(c) >= 0);
    }

    /**
     * Decodes {@code text}. Throws a {@link ProblemException} with {@link ProblemCode#BAD_NAME} if it is malformed or
     * not UTF-8.
     */
    public static String decode(String text) {
        if (needsNoDecoding(text)) {
            return text;
        }
        ByteBuffer bytes = ByteBuffer.allocate(text.length() * 3);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '%') {
                bytes.put((byte) ((hexDigitAt(text, i + 1) << 4) | hexDigitAt(text, i + 2)));
                i += 2;
            } else if (c < 128) {
                bytes.put((byte) c);
            } else {
                throw new ProblemException(ProblemCode.BAD_NAME, "a name in a URL must be percent-encoded UTF-8");
            }
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
        } catch (CharacterCodingException e) {
            throw new ProblemException(ProblemCode.BAD_NAME, "a name must be UTF-8");
        }
    }

    private static boolean needsNoDecoding(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '%' || text.charAt(i) >= 128) {
                return false;
            }
        }
        return true;
    }

    private static int hexDigitAt(String text, int index) {
        boolean ascii = index < text.length() && text.charAt(index) < 128;
        int digit = ascii ? Character.digit(text.charAt(index), 16) : -1;
        if (digit < 0) {
            throw new ProblemException(ProblemCode.BAD_NAME, "'%' must be followed by two hex digits");
        }
        return digit;
    }
}
