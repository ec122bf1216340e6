package io.lockservice.server.sockets;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The TLS handshakes of one socket loop that have bytes to work on. The loop serves its open connections between any few steps. Handshakes
 * that have begun go before new ones, so that a crowd gets in one by one instead of timing out together. A handshake that waits for its
 * client holds up no other.
 *
 * <p>Of the new ones, the latest goes first. In a long queue the oldest client is about to give up and connect again, so to serve it would
 * let nobody in.
 *
 * <p>Threading: the socket loop.
 */
final class HandshakeQueue {
    /** The most steps in one iteration of the loop, and the most computations that wait for {@link #computer}. */
    static final int AT_ONCE = 4;

    /** A machine has this many for each socket loop. */
    static final int CORES = 2;

    private final EventLoop loop;
    private final ExecutorService computer;
    private final Deque<Runnable> begun = new ArrayDeque<>();
    private final Deque<Runnable> fresh = new ArrayDeque<>();
    private int computations;
    private boolean isPlanned;

    HandshakeQueue(EventLoop loop, ThreadFactory threads) {
        this.loop = loop;
        this.computer = Executors.newFixedThreadPool(CORES, threads);
    }

    /** Runs {@code step} in its turn. */
    void add(Runnable step, boolean hasBegun) {
        (hasBegun ? begun : fresh).add(step);
        plan();
    }

    void remove(Runnable step) {
        begun.remove(step);
        fresh.remove(step);
    }

    /** Runs a part of a step on another thread, because signatures take milliseconds. */
    void compute(Runnable task) {
        computations++;
        computer.execute(() -> {
            task.run();
            if (!loop.isShuttingDown()) {
                loop.execute(() -> {
                    computations--;
                    plan();
                });
            }
        });
    }

    private boolean canGoOn() {
        return computations < AT_ONCE && !(begun.isEmpty() && fresh.isEmpty());
    }

    private void plan() {
        if (!isPlanned && canGoOn()) {
            isPlanned = true;
            // A scheduled task runs only after the loop has read its sockets again.
            var unused = loop.schedule(this::goOn, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void goOn() {
        try {
            for (int steps = 0; steps < AT_ONCE && canGoOn(); steps++) {
                (begun.isEmpty() ? fresh.removeLast() : begun.removeFirst()).run();
            }
        } finally {
            isPlanned = false;
            plan();
        }
    }

    void close() {
        computer.shutdown();
    }
}
