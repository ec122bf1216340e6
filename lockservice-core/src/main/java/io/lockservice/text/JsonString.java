package io.lockservice.text;

import java.util.HexFormat;

/** Writes the strings in the messages of a channel, for both of its ends. */
public final class JsonString {
    private JsonString() {}

    /** {@code text} in quotes, with the escapes that JSON requires (RFC 8259, section 7). */
    public static String of(String text) {
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each == '"' || each == '\\') {
                return escaped(text);
            }
        }
        return '"' + text + '"';
    }

    private static String escaped(String text) {
        StringBuilder json = new StringBuilder(text.length() + 8).append('"');
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ') {
                json.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else if (each == '"' || each == '\\') {
                json.append('\\').append(each);
            } else {
                json.append(each);
            }
        }
        return json.append('"').toString();
    }
}
