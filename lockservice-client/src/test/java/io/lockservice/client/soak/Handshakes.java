package io.lockservice.client.soak;

import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import java.util.function.Supplier;

/** Lets a fleet make only a few TLS handshakes at a time. Thousands at once would test the machine. Thread-safe. */
final class Handshakes {
    private static final int AT_ONCE = 6;

    private final Queue<Future<?>> newest = new ArrayDeque<>(Collections.nCopies(AT_ONCE, Future.succeededFuture()));

    synchronized <T> Future<T> inTurn(Supplier<Future<T>> connect) {
        Future<T> connected = newest.remove().transform(earlier -> connect.get());
        newest.add(connected);
        return connected;
    }

    synchronized boolean areDone() {
        return newest.stream().allMatch(Future::isComplete);
    }
}
