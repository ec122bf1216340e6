package io.lockservice.api;

/** What a health check over HTTP accepts, whether the cell runs it or a program. */
public final class HealthyReply {
    private HealthyReply() {}

    /** Whether the final status of a reply passes. A redirect does not, because it often leads to a login page that is always there. */
    public static boolean is(int status) {
        return status >= 200 && status <= 299;
    }
}
