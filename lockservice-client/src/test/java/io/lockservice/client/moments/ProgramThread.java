package io.lockservice.client.moments;

import io.lockservice.client.virtual.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A real thread for calls that block. It takes turns with the thread of the run, so that a seed still decides the order: virtual
 * time stands still until this thread has ended, sleeps, or waits for a future of the client.
 *
 * <p>The limits of the client's blocking waits are in real time, and a run is over before they are reached.
 */
final class ProgramThread {
    private static final ThreadLocal<ProgramThread> CURRENT = new ThreadLocal<>();
    private static final long LOOK_AGAIN_NANOS = 20_000;

    private final VirtualTime.Machine machine;
    private final Thread thread;
    private final Promise<Void> done = Promise.promise();
    private volatile boolean hasTurn;
    private volatile boolean hasEnded;
    private volatile boolean isAbandoned;
    private volatile @Nullable Throwable failure;
    private boolean isDue;

    /** Code that blocks. */
    interface Body {
        void run(ProgramThread thread) throws InterruptedException;
    }

    ProgramThread(VirtualTime.Machine machine, Body body) {
        this.machine = machine;
        thread = new Thread(() -> run(body), "a thread of a program");
        thread.setDaemon(true);
        thread.start();
        continueIn(0);
    }

    /** A thread that the client has woken calls this before it touches anything of the run. Other threads just pass. */
    static void awaitTurn() {
        ProgramThread self = CURRENT.get();
        if (self == null) {
            return;
        }
        boolean isInterrupted = false;
        while (!self.hasTurn) {
            if (self.isAbandoned) {
                throw new AssertionError("the run is over");
            }
            LockSupport.park(self);
            isInterrupted |= Thread.interrupted();
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Completes when the body has ended. An interrupt is no failure. */
    Future<Void> done() {
        return done.future();
    }

    /** Lets virtual time pass. Called by the body. */
    void sleep(long ms) {
        awaitTurn();
        continueIn(ms);
        hasTurn = false;
        awaitTurn();
    }

    void interrupt() {
        thread.interrupt();
        continueIfWoken();
    }

    /** Called after each task of the process, which may have completed what this thread waits for. */
    void continueIfWoken() {
        if (!isDue && !done().isComplete() && !waitsForClient()) {
            continueIn(0);
        }
    }

    /** Ends a thread that a failed run leaves behind. */
    void abandon() {
        isAbandoned = true;
        thread.interrupt();
    }

    private void run(Body body) {
        CURRENT.set(this);
        try {
            awaitTurn();
            body.run(this);
        } catch (InterruptedException e) {
            failure = new CancellationException("the thread was interrupted");
        } catch (RuntimeException | AssertionError e) {
            failure = e;
        } finally {
            hasEnded = true;
        }
    }

    private void continueIn(long ms) {
        isDue = true;
        machine.after(ms, () -> {
            isDue = false;
            hasTurn = true;
            LockSupport.unpark(thread);
            while (hasTurn && !hasEnded && !waitsForClient()) {
                LockSupport.parkNanos(LOOK_AGAIN_NANOS);
            }
            hasTurn = false;
            if (hasEnded) {
                done.complete(null, failure);
            }
        });
    }

    /** A thread that waits for a {@code CompletableFuture} is parked with a blocker that knows whether the wait is over. */
    private boolean waitsForClient() {
        return !thread.isInterrupted()
                && LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker blocker
                && !blocker.isReleasable();
    }
}
