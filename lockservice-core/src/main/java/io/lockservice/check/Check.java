package io.lockservice.check;

import org.jspecify.annotations.Nullable;

/**
 * Assertions that are also checked in production. A replica with a broken invariant must stop: the other replicas keep
 * the cell available, and the data is kept for analysis.
 */
public final class Check {
    private Check() {}

    /** Throws {@link InvariantViolation} if {@code condition} is false. */
    public static void that(boolean condition, String message) {
        if (!condition) {
            throw new InvariantViolation(message);
        }
    }

    /**
     * Same as {@link #that(boolean, String)}, with two numbers that are added to the message only if the check fails.
     */
    public static void that(boolean condition, String message, long left, long right) {
        if (!condition) {
            throw new InvariantViolation(message + ": " + left + " against " + right);
        }
    }

    /** Returns {@code value}, or throws {@link InvariantViolation} if it is null. */
    public static <T> T present(@Nullable T value, String message) {
        if (value == null) {
            throw new InvariantViolation(message);
        }
        return value;
    }
}
