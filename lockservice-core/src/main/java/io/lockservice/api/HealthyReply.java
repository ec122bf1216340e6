package io.lockservice.api;

/** Decides which HTTP replies pass a health check. The cell's checks and those that a program runs both use this class. */
public final class HealthyReply {
    private HealthyReply() {}

    /**
     * Whether a reply with this final HTTP status passes a health check. A redirect fails, because it often leads to a login page that
     * responds even if the service is broken.
     */
    public static boolean is(int status) {
        return status >= 200 && status <= 299;
    }
}
