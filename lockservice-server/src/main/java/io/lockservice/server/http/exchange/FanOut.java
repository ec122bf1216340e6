package io.lockservice.server.http.exchange;

import io.lockservice.check.Check;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.share.FairQueue;
import io.lockservice.share.Tenant;
import io.vertx.core.Context;
import java.util.function.LongSupplier;

/**
 * Sends events to watchers, fairly among the tenants. After each megabyte it waits until the sockets have tried to write. One write wakes all
 * its watchers at once. Their replies would otherwise fill the memory for replies, and healthy clients would be refused or cut off.
 *
 * <p>Threading: the event loop of the requests.
 */
final class FanOut {
    private static final long BYTES_AT_ONCE = 1 << 20;

    private final LongSupplier replyBytes;
    private final FairQueue<Runnable> replies = new FairQueue<>();
    private long bytesSincePause;
    private boolean isPaused;

    /** {@code replyBytes} is the sum of all large replies since the start. */
    FanOut(LongSupplier replyBytes) {
        this.replyBytes = replyBytes;
    }

    /** Runs {@code reply} now, or in a later turn of {@code loop}. */
    void add(Context loop, Tenant tenant, Runnable reply) {
        replies.add(tenant, 1, reply);
        send(loop);
    }

    private void send(Context loop) {
        while (!isPaused && !replies.isEmpty()) {
            if (bytesSincePause < BYTES_AT_ONCE) {
                long before = replyBytes.getAsLong();
                Check.present(replies.next(), "a waiting reply").run();
                bytesSincePause += replyBytes.getAsLong() - before;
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
        bytesSincePause = 0;
        send(loop);
    }
}
