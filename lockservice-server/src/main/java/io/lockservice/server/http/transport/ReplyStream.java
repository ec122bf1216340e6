package io.lockservice.server.http.transport;

import io.vertx.core.buffer.Buffer;

/**
 * A reply that is sent in parts, such as a stream of events. Calls do nothing after the client has disconnected. Not
 * thread-safe.
 */
public interface ReplyStream {
    /** Sends the next part. */
    void write(Buffer bytes);

    /** Sends the last part and ends the reply. */
    void end(Buffer bytes);

    /** Whether too much data waits for the client. If so, write nothing more until {@link #onDrain}. */
    boolean isFull();

    /** Calls {@code next} each time the client has caught up with the data. */
    void onDrain(Runnable next);
}
