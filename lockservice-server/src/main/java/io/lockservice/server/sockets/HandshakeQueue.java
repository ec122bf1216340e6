package io.lockservice.server.sockets;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The TLS handshakes of one socket loop that have bytes to work on. The loop serves its open connections between any few steps. A crowd
 * slows down while the signatures or the replica's loop are behind. So it gets in as fast as heartbeats and keep-alives allow, however cheap
 * its handshakes are, and the rest of it waits here. It keeps a share, because after a failover the holders are the crowd.
 *
 * <p>Handshakes that have begun go before new ones, so that a crowd gets in one by one instead of timing out together.
 *
 * <p>Threading: the socket loop.
 */
final class HandshakeQueue {
    /** The most steps in one iteration of the loop, and the most computations that wait for {@link #computer}. */
    static final int AT_ONCE = 4;

    /** The most connections that the replica's loop has yet to take over. */
    static final int ARRIVING = 16;

    /** The replica's loop is behind if it needs longer for a connection. That is a small part of the time between two heartbeats. */
    static final long BEHIND_NANOS = 40_000_000;

    /** After a connection has needed longer, only {@link #AT_ONCE} may arrive. Keep-alives wait behind them and their first requests. */
    static final long FAR_BEHIND_NANOS = 1_000_000_000;

    /** While a crowd pauses, one new handshake still begins in this time. */
    static final long SHARE_NANOS = 20_000_000;

    private static final long LONGEST_REST_NANOS = 250_000_000;

    /** The most handshakes that await their client's answer. Checking an answer costs much more than asking for it. */
    static final int UNANSWERED = 64;

    /** A slow or silent client stops counting after this time, so that it keeps nobody out. */
    private static final long ANSWER_MS = 250;

    /** A machine has this many for each socket loop. */
    static final int CORES = 2;

    private final EventLoop loop;
    private final ExecutorService computer;
    private final LongSupplier nanoClock;
    private final Deque<Runnable> begun = new ArrayDeque<>();
    private final WaitingLine fresh;

    /** When each connection left that the replica's loop has yet to take over. */
    private final Deque<Long> arriving = new ArrayDeque<>();

    private int mostArriving = ARRIVING;
    private int rests;
    private int unanswered;
    private int computations;
    private boolean isShareDue = true;
    private boolean isPlanned;

    HandshakeQueue(EventLoop loop, ThreadFactory threads, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.loop = loop;
        this.fresh = new WaitingLine(nanoClock);
        this.computer = Executors.newFixedThreadPool(CORES, threads);
    }

    /** Runs {@code step} in its turn. */
    void add(Runnable step, boolean hasBegun) {
        if (hasBegun) {
            begun.add(step);
        } else {
            fresh.add(step);
        }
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

    /** Counts a handshake as unanswered until the result is cancelled. */
    Future<?> awaitAnswer() {
        unanswered++;
        return loop.schedule(() -> {}, ANSWER_MS, TimeUnit.MILLISECONDS).addListener(over -> {
            unanswered--;
            plan();
        });
    }

    /** A connection is on its way to the replica's loop. */
    void handedOver() {
        arriving.add(nanoClock.getAsLong());
    }

    /** The replica's loop has the oldest of them. If it was behind, a crowd leaves it the cores for as long again. */
    void takenOver() {
        long tookNanos = nanoClock.getAsLong() - arriving.remove();
        mostArriving = tookNanos > FAR_BEHIND_NANOS ? AT_ONCE : Math.min(ARRIVING, mostArriving + 1);
        if (tookNanos > BEHIND_NANOS) {
            rests++;
            var unused = loop.schedule(this::rested, Math.min(tookNanos, LONGEST_REST_NANOS), TimeUnit.NANOSECONDS);
        }
        plan();
    }

    private void rested() {
        rests--;
        plan();
    }

    private boolean canRunStep() {
        boolean hasStep = !begun.isEmpty() || (fresh.size() > 0 && unanswered < UNANSWERED && !isPaused());
        return hasStep && computations < AT_ONCE && arriving.size() < mostArriving;
    }

    private boolean isPaused() {
        boolean isCrowd = begun.size() + fresh.size() > ARRIVING;
        boolean isBehind =
                rests > 0 || (!arriving.isEmpty() && nanoClock.getAsLong() - arriving.getFirst() > BEHIND_NANOS);
        return isCrowd && isBehind && !isShareDue;
    }

    private void plan() {
        if (!isPlanned && canRunStep()) {
            isPlanned = true;
            // A scheduled task runs only after the loop has read its sockets again.
            var unused = loop.schedule(this::runSteps, 0, TimeUnit.NANOSECONDS);
        }
    }

    private void runSteps() {
        try {
            for (int steps = 0; steps < AT_ONCE && canRunStep(); steps++) {
                (begun.isEmpty() ? takeFresh() : begun.removeFirst()).run();
            }
        } finally {
            isPlanned = false;
            plan();
        }
    }

    private Runnable takeFresh() {
        if (isShareDue) {
            isShareDue = false;
            var unused = loop.schedule(this::renewShare, SHARE_NANOS, TimeUnit.NANOSECONDS);
        }
        return fresh.take();
    }

    private void renewShare() {
        isShareDue = true;
        plan();
    }

    void close() {
        computer.shutdown();
    }
}
