package io.lockservice.server.http.exchange;

import io.lockservice.server.sockets.ClientSockets;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Sends the replies to watchers in order, and lets the sockets take each megabyte before the next. One write wakes all its watchers at once.
 * Their replies would fill the memory for replies before any client could read, and healthy clients would be refused or cut off.
 *
 * <p>Threading: the event loop of the requests.
 */
final class FanOut {
    private static final long BYTES_AT_ONCE = 1 << 20;

    private final LongSupplier replyBytes;
    private final Queue<Runnable> replies = new ArrayDeque<>();
    private long pauseAtBytes = BYTES_AT_ONCE;
    private boolean isPaused;

    /** {@code replyBytes} is the sum of all large replies since the start. */
    FanOut(LongSupplier replyBytes) {
        this.replyBytes = replyBytes;
    }

    /** Runs {@code reply} now, or in a later turn of {@code loop}. */
    void add(Context loop, Runnable reply) {
        replies.add(reply);
        send(loop);
    }

    private void send(Context loop) {
        while (!isPaused && !replies.isEmpty()) {
            if (replyBytes.getAsLong() < pauseAtBytes) {
                replies.remove().run();
            } else {
                isPaused = true;
                // Channels flush at the end of this turn.
                loop.runOnContext(flushed -> ClientSockets.awaitTurn(loop.owner())
                        .onComplete(written -> loop.runOnContext(here -> resume(loop))));
            }
        }
    }

    private void resume(Context loop) {
        isPaused = false;
        pauseAtBytes = replyBytes.getAsLong() + BYTES_AT_ONCE;
        send(loop);
    }
}
