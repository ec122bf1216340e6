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
 * The thread of a leader's work. A loss interrupts it at once. A stop interrupts it after a grace, and that interrupt must not cancel the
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
    private boolean hasTakenInterrupt;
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

    /** Ends the term while the lock is safe. The work may finish its step for {@code graceMs}. */
    synchronized void stop(String why, long graceMs) {
        isTold = true;
        isOrderly = true;
        if (graceMs == 0) {
            interrupt();
        } else {
            loop.within(graceMs, ended.future()).onSuccess(waited -> graceEnds());
        }
        term.ends(why);
    }

    private synchronized void graceEnds() {
        if (isOrderly && !hasTakenInterrupt) {
            interrupt();
        }
    }

    synchronized void lose(String why) {
        isTold = true;
        isOrderly = false;
        interrupt();
        term.lost(why);
    }

    private void interrupt() {
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** The calling thread has seen that the hold is over. */
    synchronized void notices() {
        hasNoticed |= is(Thread.currentThread());
    }

    /**
     * The calling thread has waited for the end of the term, so an interrupt would only break its cleanup. Returns whether that thread is
     * the work, and was told.
     */
    synchronized boolean takesInterrupt() {
        boolean isWork = isTold && is(Thread.currentThread());
        if (isWork) {
            hasTakenInterrupt = true;
            Thread.interrupted();
        }
        return isWork;
    }

    /** Whether the work runs on that thread. */
    synchronized boolean is(Thread other) {
        return other.equals(thread);
    }

    /** Whether the work has called {@link System#exit}, and so never ends. */
    synchronized boolean isExiting() {
        return thread != null && UserCode.isExiting(thread);
    }
}
