package io.lockservice.api;

/** Decides which HTTP replies pass a health check. The cell's checks and those that a program runs both use this class. */
public final class HealthyReply {
    private HealthyReply() {}

    /** Whether the final status of a reply passes. A redirect does not, because it often leads to a login page that is always there. */
    public static boolean is(int status) {
        return status >= 200 && status <= 299;
    }
}
