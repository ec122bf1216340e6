package io.lockservice.text;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/**
 * Keeps the text of users from controlling a terminal or forging a line of a log. A control character becomes its escape in JSON: a
 * backslash, {@code u} and four hexadecimal digits. So JSON without white space between its tokens keeps its meaning.
 */
public final class ControlCharacters {
    private ControlCharacters() {}

    /** Returns {@code text} with escapes for C0 and C1 controls, line separators and the controls of bidirectional text. */
    public static String escaped(String text) {
        if (!isAnyIn(text)) {
            return text;
        }
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (isControl(each)) {
                String digits = Integer.toHexString(each);
                shown.append("\\u").append("0".repeat(4 - digits.length())).append(digits);
            } else {
                shown.append(each);
            }
        }
        return shown.toString();
    }

    /** Returns {@code failure} itself if its stack trace has no control character in any message, and else a copy with escapes. */
    public static Throwable escaped(Throwable failure) {
        return isAnyIn(failure, seen()) ? new Escaped(failure, seen()) : failure;
    }

    private static boolean isAnyIn(String text) {
        return text.chars().anyMatch(ControlCharacters::isControl);
    }

    private static boolean isAnyIn(Throwable failure, Set<Throwable> seen) {
        if (!seen.add(failure)) {
            return false;
        }
        for (Throwable each : failure.getSuppressed()) {
            if (isAnyIn(each, seen)) {
                return true;
            }
        }
        Throwable cause = failure.getCause();
        return isAnyIn(failure.toString()) || (cause != null && isAnyIn(cause, seen));
    }

    /** Whether the character gets an escape. Joiners do not, because scripts and emoji need them. */
    public static boolean isControl(int character) {
        return Character.isISOControl(character)
                || character == 0x061C
                || character == 0x200E
                || character == 0x200F
                || (character >= 0x2028 && character <= 0x202E)
                || (character >= 0x2066 && character <= 0x2069);
    }

    /** Causes can form a cycle. */
    private static Set<Throwable> seen() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /** Stands for another failure. Its message has the class and the message of that one. */
    private static final class Escaped extends RuntimeException {
        private static final long serialVersionUID = 1;

        Escaped(Throwable original, Set<Throwable> seen) {
            super(escaped(original.toString()));
            seen.add(original);
            setStackTrace(original.getStackTrace());
            Throwable cause = original.getCause();
            if (cause != null && !seen.contains(cause)) {
                initCause(new Escaped(cause, seen));
            }
            for (Throwable each : original.getSuppressed()) {
                if (!seen.contains(each)) {
                    addSuppressed(new Escaped(each, seen));
                }
            }
        }
    }
}
