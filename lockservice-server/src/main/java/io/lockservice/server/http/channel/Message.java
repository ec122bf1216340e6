package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.lockservice.server.http.request.Headers;
import io.lockservice.server.http.request.Target;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/** A message from the client. */
sealed interface Message {
    /** The largest id. JavaScript represents every whole number up to this one exactly. */
    long MAX_ID = (1L << 53) - 1;

    /** The client no longer waits for the reply to the request {@code id}. */
    record Cancel(long id) implements Message {}

    /** The client has processed this many bytes of replies, so as many more may be sent. */
    record Credit(long bytes) implements Message {}

    /**
     * A request, or the next chunk of a request's body.
     *
     * @param id the id of the request
     * @param method null if the message has none, for example because it only continues a body
     * @param target the path and the query, or null if the message has none
     * @param headers including the common headers that the message refers to
     * @param body the body or a chunk of it, empty if there is none
     * @param more whether more chunks of the body follow
     * @param problem the first problem found in the message, or null if it is valid
     */
    @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
    record Part(
            long id,
            @Nullable HttpMethod method,
            @Nullable Target target,
            Headers headers,
            byte[] body,
            boolean more,
            @Nullable Problem problem)
            implements Message {
        /** Whether the message only continues a body. */
        boolean isContinuation() {
            return method == null && target == null && problem == null && headers.length() == 0;
        }
    }
}
