package io.lockservice.server.zookeeper;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.function.LongSupplier;

/**
 * The number of file descriptors, for {@code mntr}. The system visits each of them to count them, so a worker counts if there are many. The
 * reply cannot wait for it, because {@code nc} ends its side of the connection at once.
 */
final class OpenFiles {
    /** Counting these takes a few milliseconds. */
    static final int FEW = 1_000;

    private final Vertx vertx;
    private final LongSupplier system;
    private Future<?> counting = Future.succeededFuture();
    private volatile long last;

    OpenFiles(Vertx vertx, LongSupplier system) {
        this.vertx = vertx;
        this.system = system;
    }

    /** The number now if there were few; else the number after the call before. */
    long count() {
        long known = last;
        if (known <= FEW) {
            return countNow();
        } else if (counting.isComplete()) {
            counting = vertx.executeBlocking(this::countNow, false);
        }
        return known;
    }

    private long countNow() {
        long now = system.getAsLong();
        last = now;
        return now;
    }
}
