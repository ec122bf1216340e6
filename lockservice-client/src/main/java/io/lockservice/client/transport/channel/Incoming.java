package io.lockservice.client.transport.channel;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import org.jspecify.annotations.Nullable;

/** A message from the replica. */
sealed interface Incoming {
    /**
     * The first message on every channel.
     *
     * @param windowBytes how many bytes each side may send before it gets credit for them
     * @param maxRequests maximum number of requests in progress, without keep-alives
     * @param commonHeaders whether the replica remembers the common headers of requests
     * @param binaryChunks whether both sides may send a {@link BinaryChunk}
     */
    record Hello(int windowBytes, int maxRequests, boolean commonHeaders, boolean binaryChunks) implements Incoming {}

    /**
     * A response or a part of one.
     *
     * @param id the id of the request
     * @param status the HTTP status in the first part, else 0
     * @param headers in the first part only
     * @param body the whole body or a part of it; null if there is none
     * @param json the parsed body; null unless it was sent as JSON
     * @param more whether another part follows
     */
    record Reply(
            long id,
            int status,
            MultiMap headers,
            @Nullable Buffer body,
            @Nullable JsonNode json,
            boolean more) implements Incoming {}

    /** The replica has read this many more bytes. */
    record Credit(long bytes) implements Incoming {}

    /** The replica shuts down, and asks the client to leave. */
    record Drain() implements Incoming {}

    /** The replica is about to close the channel, for this reason. */
    record Problem(String detail) implements Incoming {}
}
