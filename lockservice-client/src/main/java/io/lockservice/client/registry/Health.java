package io.lockservice.client.registry;

import java.util.Locale;

/**
 * Whether an instance should get traffic, and why not. Immutable.
 *
 * @param status only an instance that is {@link Status#UP} is found
 * @param reason for people; cut after 256 characters, and always empty for an instance that is up
 */
public record Health(Status status, String reason) {
    /** The instance should get traffic. */
    public static final Health UP = new Health(Status.UP, "");

    private static final int MAX_REASON_CHARS = 256;

    /** The status of an instance. */
    public enum Status {
        /** It should get traffic. */
        UP,
        /** It does not work, or not yet. */
        DOWN,
        /** It was taken out of service on purpose. */
        DRAINING;

        /** Returns the name in the HTTP API, such as {@code up}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Makes the reason acceptable to the cell, because an instance whose report is refused would stay up. */
    public Health {
        reason = status == Status.UP ? "" : acceptable(reason);
    }

    /** The instance does not work, or not yet. */
    public static Health down(String reason) {
        return new Health(Status.DOWN, reason);
    }

    /** The instance still works, but should get no new requests. */
    public static Health draining(String reason) {
        return new Health(Status.DRAINING, reason);
    }

    /** Whether the instance should get traffic. */
    public boolean isUp() {
        return status == Status.UP;
    }

    private static String acceptable(String reason) {
        StringBuilder text = new StringBuilder();
        reason.codePoints()
                .limit(MAX_REASON_CHARS)
                .forEach(each -> text.appendCodePoint(Character.getType(each) == Character.SURROGATE ? '?' : each));
        return text.toString();
    }
}
