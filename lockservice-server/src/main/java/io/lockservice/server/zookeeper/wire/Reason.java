package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;
import java.util.Locale;

/** Why the port refuses a client or a request, or ends a connection. Each reason has its own rate in the log, so none hides another. */
public enum Reason {
    TLS(true),
    CERTIFICATE(true),
    LOGIN(true),
    MALFORMED(true),
    UNKNOWN_REQUEST(true),
    /** ZooKeeper has the feature, and a cell leaves it out. */
    UNSUPPORTED(true),
    LATER_ZXID(true),
    UPGRADE(true),
    REQUEST_SIZE(true),
    REPLY_SIZE(true),
    PATH(true),
    ACL(true),
    CONNECTIONS(true),
    WATCHES(true),
    MEMORY(true),
    RATE(true),
    QUOTA(true),
    OVERLOAD(true),
    SLOW_REQUEST(true),
    UNREAD_REPLIES(true),
    /** Any other problem that the cell reports. */
    REFUSED(true),
    SILENT(false),
    NO_LEADER(false),
    SKIPPED_EVENTS(false),
    SESSION_ENDED(false),
    SESSION_UNKNOWN(false),
    SESSION_MOVED(false),
    STOPPING(false),
    MISTAKE(false);

    private final boolean needsAttention;

    Reason(boolean needsAttention) {
        this.needsAttention = needsAttention;
    }

    static Reason of(Problem problem) {
        return switch (problem.code()) {
            case UNAUTHENTICATED -> CERTIFICATE;
            case REPLICA_TOO_OLD -> UPGRADE;
            case CONTENT_TOO_LARGE -> REQUEST_SIZE;
            case BAD_NAME -> PATH;
            case RATE_LIMITED -> RATE;
            case QUOTA_EXCEEDED, STORAGE_FULL -> QUOTA;
            case OVERLOADED -> OVERLOAD;
            case NO_LEADER, TIMED_OUT, STOPPING -> NO_LEADER;
            case SESSION_EXPIRED -> SESSION_ENDED;
            default -> REFUSED;
        };
    }

    /** Whether somebody has to change a client or a setting. Clients get over the other reasons by themselves. */
    public boolean needsAttention() {
        return needsAttention;
    }

    /** The word in the log. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
