package io.lockservice.request;

import io.lockservice.api.LockMode;
import io.lockservice.wire.Hash64;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the caller of a one-request lock says about itself and its hold, beside the client, lease and host of its {@link ImplicitSession}. A
 * retry says the same. The session keeps a hash of it in its metadata, and commands depend on that hash.
 */
public record LockCaller(LockMode mode, String note, long lockDelayMs, String actor) {
    /** Longer than any key that a client may send. Replicas of version 10 show it, so it explains itself. */
    static final String KEY = "a hash of the request for the lock, by which the cell knows a retry";

    public String hash() {
        return HexFormat.of()
                .toHexDigits(new Hash64()
                        .add(mode.label())
                        .add(note)
                        .add(lockDelayMs)
                        .add(actor)
                        .value());
    }

    /** The metadata with which this caller opens its session. */
    public Map<String, String> metadata() {
        return Map.of(KEY, hash());
    }

    /** The {@link #hash} in the metadata of a session; null if it has none. */
    public static @Nullable String hashIn(Map<String, String> metadata) {
        return metadata.get(KEY);
    }
}
