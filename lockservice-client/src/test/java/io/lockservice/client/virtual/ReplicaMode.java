package io.lockservice.client.virtual;

import io.lockservice.client.transport.Response;
import org.jspecify.annotations.Nullable;

/** How a replica appears to its clients. */
public enum ReplicaMode {
    UP,
    /** Nothing listens there. */
    REFUSING,
    /** Requests are lost. */
    SILENT,
    /** The cell executes requests, but its replies are lost. */
    DEAF,
    LEADERLESS,
    OVERLOADED,
    /** It has too many connections. */
    CROWDED,
    FULL;

    /** The reply to every call in this mode; null if there is none. */
    @Nullable
    Response refusal() {
        return switch (this) {
            case UP, REFUSING, SILENT, DEAF -> null;
            case LEADERLESS -> ScriptedNetwork.refusal(503, "no-leader");
            case FULL -> ScriptedNetwork.refusal(507, "storage-full");
            case OVERLOADED, CROWDED -> {
                Response refusal = ScriptedNetwork.refusal(503, "overloaded");
                refusal.headers().set("Retry-After", "1").set("Connection", this == CROWDED ? "close" : "keep-alive");
                yield refusal;
            }
        };
    }
}
