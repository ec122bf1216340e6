package io.lockservice.text;

/** The advice in a problem's detail. A detail says what is wrong, and after its last semicolon what to do. */
public final class Advice {
    private Advice() {}

    /** The part of {@code detail} that says what is wrong. */
    public static String removedFrom(String detail) {
        int end = detail.lastIndexOf("; ");
        return end < 0 ? detail : detail.substring(0, end);
    }
}
