package io.lockservice.api;

/** Decides which HTTP replies pass a health check. The same rule applies whether the cell or a client runs the check. */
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
