package io.lockservice.client.transport.channel;

import io.lockservice.client.credentials.BearerToken;
import io.lockservice.client.credentials.Tls;
import org.jspecify.annotations.Nullable;

/**
 * How a client uses channels.
 *
 * @param openTimeoutMs how long a call waits for a connection, and a connection for the replica's hello message
 * @param attemptTimeoutMs how long a replica usually has to answer. After this time without any message, it gets a ping and
 *     has a quarter of this time to react, or twice the time of the opening
 * @param maxWaitingCalls maximum number of calls of {@code Lane.WAIT} in progress at one replica
 * @param token the token of the client. Calls with another one are sent by HTTP
 * @param tls for {@code https} addresses
 * @param operationTimeoutMs the deadline of a call. The opening of a channel may take at least as long
 */
public record ChannelSettings(
        long openTimeoutMs,
        long attemptTimeoutMs,
        int maxWaitingCalls,
        BearerToken token,
        Tls tls,
        long operationTimeoutMs) {
    /** Enough for an operating system that repeats a lost request for a connection after 1 and 3 seconds. */
    private static final int MAX_OPENINGS = 5;

    /** The {@code Authorization} header of a channel that is opened now; null if there is none. */
    public @Nullable String authorization() {
        return token.last();
    }

    /** How long a connection may take to open, although calls do not wait for it that long. */
    long longestOpeningMs() {
        return Math.min(Integer.MAX_VALUE, Math.max(MAX_OPENINGS * openTimeoutMs, operationTimeoutMs));
    }
}
