package io.lockservice.server.http.request;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.text.Characters;

/** Parses whole numbers in queries and headers. Only decimal digits are allowed. */
public final class Numbers {
    /** Any number with this many digits fits into a long. Longer ones are refused. */
    private static final int MAX_DIGITS = 18;

    private Numbers() {}

    public static long parse(String text, String field, long min, long max) {
        long value = isNumber(text) ? Long.parseLong(text) : -1;
        if (value < min || value > max) {
            throw new ProblemException(
                    Problem.badField(field, field + " must be a whole number from " + min + " to " + max));
        }
        return value;
    }

    private static boolean isNumber(String text) {
        return text.length() <= MAX_DIGITS && Characters.areAll(text, '0', '9');
    }
}
