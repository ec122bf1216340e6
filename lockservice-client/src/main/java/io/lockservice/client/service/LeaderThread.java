package io.lockservice.client.service;

import io.lockservice.client.Loop;
import io.lockservice.client.election.Campaign;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a leader's work, which an interrupt tells that its term is over. At an orderly stop, that interrupt must not cancel the
 * leader's last writes. Thread-safe.
 */
final class LeaderThread {
    /** How long calls ignore the interrupt if the work never looks at its hold. A loop of calls has no other way to stop. */
    private static final long IGNORED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final ThreadLocal<LeaderThread> CURRENT = new ThreadLocal<>();

    private final Campaign.Term term;
    private final Loop loop;
    private final Promise<Void> ended = Promise.promise();
    private @Nullable Thread thread;
    private boolean isTold;
    private boolean isOrderly;
    private boolean hasNoticed;
    private @Nullable Long firstIgnoredNanos;

    LeaderThread(Campaign.Term term, Loop loop) {
        this.term = term;
        this.loop = loop;
    }

    /** Whether a read or a write of the calling thread goes on, although the thread was interrupted. */
    static boolean ignoresInterrupt() {
        LeaderThread current = CURRENT.get();
        return current != null && current.ignores();
    }

    private synchronized boolean ignores() {
        // Once the lock is gone, another candidate may lead.
        if (!isOrderly || !term.lock().isHeld()) {
            return false;
        }
        if (firstIgnoredNanos == null) {
            firstIgnoredNanos = loop.nanoTime();
        }
        return hasNoticed || loop.nanoTime() - firstIgnoredNanos < IGNORED_NANOS;
    }

    /** Runs the work on the calling thread. */
    void run(UserCode.Code work) {
        belongsTo(Thread.currentThread());
        CURRENT.set(this);
        AtomicReference<@Nullable Throwable> thrown = new AtomicReference<>();
        UserCode.run("the leader's work", () -> {
            try {
                work.run();
            } catch (Throwable failure) {
                thrown.set(failure);
            }
        });
        CURRENT.remove();
        belongsTo(null);
        loop.execute(() -> ended.complete(null, thrown.get()));
    }

    private synchronized void belongsTo(@Nullable Thread worker) {
        thread = worker;
    }

    /** Completes on the loop when the work has ended. Fails with what it has thrown. */
    Future<Void> ended() {
        return ended.future();
    }

    /** Ends the term. It ends in order if the lock is still safe. */
    synchronized void tell(String why, boolean inOrder) {
        isTold = true;
        isOrderly = inOrder;
        if (thread != null) {
            thread.interrupt();
        }
        if (inOrder) {
            term.ends(why);
        } else {
            term.lost(why);
        }
    }

    /** The caller has seen that the hold is over. Returns whether the caller is the work, and was told to stop. */
    synchronized boolean notices() {
        boolean isWork = isTold && Thread.currentThread().equals(thread);
        hasNoticed |= isWork;
        return isWork;
    }

    /** Whether the work has called {@link System#exit}, and so never ends. */
    synchronized boolean isExiting() {
        return thread != null && UserCode.isExiting(thread);
    }
}
