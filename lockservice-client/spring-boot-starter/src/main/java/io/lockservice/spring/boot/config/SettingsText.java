package io.lockservice.spring.boot.config;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of a settings file, however an editor has saved it. */
final class SettingsText {
    private static final String MARK = "\uFEFF";

    /** The byte-order mark of UTF-32LE starts with that of UTF-16LE. */
    private static final List<Charset> MARKED = List.of(
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private static final Pattern LINE_END = Pattern.compile("\r\n?");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\uFFFE\\uFFFF&&[^\t\n\f]]");

    private SettingsText() {}

    /**
     * The text without a byte-order mark, and with line feeds. Bytes do not tell Latin-1 from other old encodings, and a guess
     * could change a password, so only Unicode is accepted.
     */
    static String of(String file, byte[] bytes) {
        Charset charset = charsetOf(bytes);
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean isBroken = charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        String text = LINE_END.matcher(decoded.flip()).replaceAll("\n");
        if (isBroken) {
            throw new SettingsException(
                    at(file, text, text.length()) + ": the text is not " + charset,
                    "Save the file as UTF-8, not as ANSI, Latin-1 or another encoding");
        }
        Matcher control = CONTROL.matcher(text);
        if (control.find()) {
            throw new SettingsException(
                    at(file, text, control.start()) + ": the text has the control character " + code(control.group()),
                    "Remove it, and save the file as UTF-8");
        }
        return text.startsWith(MARK) ? text.substring(1) : text;
    }

    /** The file and the line of this index in its text. */
    static String at(String file, String text, int index) {
        return file + ", line "
                + (text.chars().limit(index).filter(each -> each == '\n').count() + 1);
    }

    static String code(String character) {
        return "U+%04X".formatted(character.codePointAt(0));
    }

    private static Charset charsetOf(byte[] bytes) {
        for (Charset charset : MARKED) {
            byte[] mark = MARK.getBytes(charset);
            if (Arrays.equals(mark, Arrays.copyOf(bytes, Math.min(bytes.length, mark.length)))) {
                return charset;
            }
        }
        // Without a mark, UTF-16 shows in the zero byte of its first character.
        if (bytes.length >= 2 && (bytes[0] == 0) != (bytes[1] == 0)) {
            return bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
        }
        return StandardCharsets.UTF_8;
    }
}
