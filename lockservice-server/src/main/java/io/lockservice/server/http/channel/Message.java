package io.lockservice.server.http.channel;

import io.lockservice.api.Problem;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import org.jspecify.annotations.Nullable;

/** A message from the client. */
sealed interface Message {
    /** The client no longer waits for the reply to the request {@code id}. */
    record Cancel(long id) implements Message {}

    /** The client has processed this many bytes of replies, so as many more may be sent. */
    record Credit(long bytes) implements Message {}

    /** A request, or the next chunk of a request's body. */
    final class Part implements Message {

        private final long id;
        private final @Nullable HttpMethod method;
        private final @Nullable String path;
        private final MultiMap headers;
        private final byte[] body;
        private final boolean more;
        private final @Nullable Problem problem;

        /**
         * The content of the message.
         *
         * @param id the id of the request
         * @param method null if the message has none, for example because it only continues a body
         * @param path the path and the query, or null if the message has none
         * @param headers case-insensitive
         * @param body the body or a chunk of it, empty if there is none
         * @param more whether more chunks of the body follow
         * @param problem the first problem found in the message, or null if it is valid
         */
        Part(
                long id,
                @Nullable HttpMethod method,
                @Nullable String path,
                MultiMap headers,
                byte[] body,
                boolean more,
                @Nullable Problem problem) {
            this.id = id;
            this.method = method;
            this.path = path;
            this.headers = headers;
            this.body = body;
            this.more = more;
            this.problem = problem;
        }

        long id() {
            return id;
        }

        @Nullable
        HttpMethod method() {
            return method;
        }

        @Nullable
        String path() {
            return path;
        }

        MultiMap headers() {
            return headers;
        }

        byte[] body() {
            return body;
        }

        boolean more() {
            return more;
        }

        @Nullable
        Problem problem() {
            return problem;
        }

        /** Whether the message only continues a body. */
        boolean isContinuation() {
            return method == null && path == null && headers.isEmpty() && problem == null;
        }
    }
}
