package io.lockservice.spring.boot.config;

import io.lockservice.text.SavedText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes a settings file, and locates the characters that an error message mentions. */
final class SettingsText {
    private static final Pattern LINE_END = Pattern.compile("\r\n?");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\uFFFE\\uFFFF&&[^\t\n\f]]");

    private SettingsText() {}

    /** Returns the text without a byte order mark, and with line feeds as its line endings. */
    static String of(String file, byte[] bytes) {
        String text;
        try {
            text = LINE_END.matcher(SavedText.decode(bytes)).replaceAll("\n");
        } catch (IllegalArgumentException notUtf8) {
            throw new SettingsException(file + " " + notUtf8.getMessage(), "Store the file again in UTF-8");
        }
        Matcher control = CONTROL.matcher(text);
        if (control.find()) {
            throw new SettingsException(
                    at(file, text, control.start()) + ": the text has the control character " + code(control.group()),
                    "Remove it, and save the file as UTF-8");
        }
        return text;
    }

    /** The file and the line of this index in its text. */
    static String at(String file, String text, int index) {
        return file + ", line "
                + (text.chars().limit(index).filter(each -> each == '\n').count() + 1);
    }

    static String code(String character) {
        return "U+%04X".formatted(character.codePointAt(0));
    }
}
