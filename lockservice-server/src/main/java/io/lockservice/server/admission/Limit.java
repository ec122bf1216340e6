package io.lockservice.server.admission;

import static io.lockservice.settings.Setting.HTTP_MAX_BODY_BYTES;
import static io.lockservice.settings.Setting.HTTP_MAX_CONNECTIONS;
import static io.lockservice.settings.Setting.QUOTAS_WATCHES;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.settings.MemoryBudget;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;

/** What the clients of all ports share at one replica. {@code /v1/quotas} lists each limit, and the log says who reaches it. */
public enum Limit {
    /** Open connections. */
    CONNECTIONS(HTTP_MAX_CONNECTIONS.key(), "this replica has too many connections"),

    /** Requests that wait for events, and ZooKeeper connections that have watches. */
    WATCHES(
            QUOTAS_WATCHES.key(),
            Problem.quotaExceeded(QUOTAS_WATCHES.key(), "this caller has had its share of the replica's watches")),

    /** The paths that ZooKeeper clients watch, and their logins if they have many. */
    WATCH_BYTES("watchBytes", "this replica has too many watches for its heap"),

    /** HTTP requests whose headers are incomplete, or that wait behind another one. */
    HEAD_BYTES("headBytes", "too many concurrent incomplete requests"),

    /** The bodies, long headers and ZooKeeper frames of requests that have no reply yet. */
    BODY_BYTES("bodyBytes", "too many concurrent large requests"),

    /** What ZooKeeper connections had read already when they found no room in {@link #BODY_BYTES}. */
    PAUSED_BYTES("pausedBytes", "too many connections wait for memory"),

    /** The transactions that ZooKeeper's port builds, as far as they are larger than their requests. */
    TRANSLATION_BYTES("translationBytes", "too many concurrent large multis"),

    /** The long lists of children that ZooKeeper's port builds. The longest need all of this, which multis would never leave free. */
    LIST_BYTES("listBytes", "too many concurrent long lists"),

    /** The open requests of channels. */
    CHANNEL_REQUEST_BYTES("channelRequestBytes", "this replica has too many open requests for its heap"),

    /** Keep-alives have memory of their own, so that no session expires because of other requests. */
    CHANNEL_KEEP_ALIVE_BYTES("channelKeepAliveBytes", "this replica has too many open keep-alives for its heap"),

    /** Replies that clients have not received yet, see {@link ReplyQueue}. */
    REPLY_BYTES("replyBytes", "more large responses are due than the replica can send and its clients read"),

    /** The connections of health checks. Silent instances keep theirs until the timeout. */
    CHECK_CONNECTIONS(
            "checkConnections",
            new Problem(
                    ProblemCode.OVERLOADED,
                    "its checks are late, because many of its instances are slow or silent; /v1/quotas shows its name and its share"));

    private static final int MAX_CHECK_CONNECTIONS = 2_000;

    /** At least what the target and the headers of a request count, with the objects of each header. */
    private static final int LONGEST_HEAD_BYTES = 512 << 10;

    private final String key;

    @SuppressWarnings("ImmutableEnumChecker") // A record of texts.
    private final Problem refusal;

    Limit(String key, String detail) {
        this(
                key,
                new Problem(
                        ProblemCode.OVERLOADED,
                        detail
                                + ", or this caller has its share of them; nothing was done, try again later or at another replica"));
    }

    Limit(String key, Problem refusal) {
        this.key = key;
        this.refusal = refusal;
    }

    /** The name in {@code /v1/quotas} and in the log. */
    public String key() {
        return key;
    }

    /** What a caller is told that has had its share. */
    public Problem refusal() {
        return refusal;
    }

    long size(Settings settings, MemoryBudget heap) {
        return switch (this) {
            case CONNECTIONS -> Math.min(settings.getInt(HTTP_MAX_CONNECTIONS), heap.connections());
            case WATCHES -> settings.get(QUOTAS_WATCHES);
            case WATCH_BYTES -> heap.watchBytes();
            case HEAD_BYTES -> heap.headBytes();
            // A body takes its room bit by bit, so the longest request must fit into the share of one tenant.
            case BODY_BYTES -> {
                long longest = settings.get(HTTP_MAX_BODY_BYTES) + LONGEST_HEAD_BYTES;
                yield Math.max(heap.bodyBytes(), longest + FairLimiter.leftBy(longest));
            }
            case PAUSED_BYTES -> 2 * heap.bodyBytes();
            case CHANNEL_REQUEST_BYTES -> heap.channelRequestBytes();
            case CHANNEL_KEEP_ALIVE_BYTES -> heap.channelKeepAliveBytes();
            case TRANSLATION_BYTES, LIST_BYTES, REPLY_BYTES -> heap.replyBytes();
            case CHECK_CONNECTIONS -> MAX_CHECK_CONNECTIONS;
        };
    }
}
