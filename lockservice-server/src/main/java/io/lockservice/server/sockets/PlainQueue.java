package io.lockservice.server.sockets;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The new connections without TLS of one socket loop, in the order of their arrival. The replica's loop gets only a window of them at a time.
 * They never pause as in the {@link HandshakeQueue}: they take no cores while they wait, and a proxy may open one for each keep-alive.
 *
 * <p>Threading: the socket loop.
 */
final class PlainQueue {
    /** The most connections that the replica's loop has yet to take over. */
    static final int ARRIVING = 128;

    private final Executor afterReplica;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int arriving;

    /** {@code afterReplica} runs a task once the replica's loop has taken over all that it has got. */
    PlainQueue(Executor afterReplica) {
        this.afterReplica = afterReplica;
    }

    /** Runs {@code handOver} in its turn. */
    void add(Runnable handOver) {
        waiting.add(handOver);
        handOverWaiting();
    }

    private void handOverWaiting() {
        while (arriving < ARRIVING && !waiting.isEmpty()) {
            waiting.remove().run();
            arriving++;
            afterReplica.execute(() -> {
                arriving--;
                handOverWaiting();
            });
        }
    }

    /** Call it after the loop has ended. Each hand-over then closes its socket, which no loop has. */
    void close() {
        waiting.forEach(Runnable::run);
        waiting.clear();
    }
}
