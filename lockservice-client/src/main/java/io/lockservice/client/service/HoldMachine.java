package io.lockservice.client.service;

import io.lockservice.HoldState;
import io.lockservice.client.service.HoldPhase.Event;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Stores the {@link HoldPhase} of a hold, and notifies the application of each stop request or loss. This class is thread-safe. */
final class HoldMachine {
    private final Calls calls;
    private final @Nullable LeaderThread leader;
    private final long graceMs;
    private final CountDownLatch notHeld = new CountDownLatch(1);
    private final List<Runnable> listeners = new ArrayList<>();
    private final List<CountDownLatch> waiters = new ArrayList<>(0);
    private volatile HoldPhase phase = HoldPhase.UNCHECKED;

    /** The reason for the stop or the loss. */
    private volatile @Nullable String reason;

    /** The thread that runs a job under the hold, or null. */
    private @Nullable Thread worker;

    private boolean hasInterruptedWorker;

    /** {@code leader} is null for a lock outside an election. */
    HoldMachine(Calls calls, @Nullable LeaderThread leader, long graceMs) {
        this.graceMs = graceMs;
        this.calls = calls;
        this.leader = leader;
    }

    HoldPhase phase() {
        return phase;
    }

    /** Whether a stop or a loss came before the close. */
    boolean wasStoppedOrLost() {
        return reason != null;
    }

    /** Returns why closing the hold must throw, or null. Code that has seen a stop request may have returned without finishing its work. */
    synchronized @Nullable String failure() {
        if (phase == HoldPhase.STOP_SEEN) {
            return "was not lost, but this code saw a request to stop and may be incomplete: " + reason;
        }
        return phase.state == HoldState.LOST ? "was lost while this client used it: " + reason : null;
    }

    /** Records that the application has checked its hold, and returns the state that it sees. */
    synchronized HoldState check() {
        boolean isHolder = leader == null || leader.is(Thread.currentThread());
        if (transition(isHolder ? Event.CHECK_BY_HOLDER : Event.CHECK) && phase == HoldPhase.STOP_SEEN) {
            clearInterrupt();
        }
        return phase.state;
    }

    synchronized void stop(String cause) {
        boolean hasGrace = phase == HoldPhase.CHECKED;
        if (transition(Event.STOP)) {
            if (leader != null) {
                keepJvmFor(leader);
                leader.term.ends(cause);
                Future<Void> grace = hasGrace ? calls.loop.within(graceMs, leader.ended()) : Future.succeededFuture();
                grace.onSuccess(_ -> interruptUnlessSeen());
            }
            notifyApplication(cause);
        }
    }

    /**
     * Keeps the JVM alive until the callback returns. The callback runs on a daemon thread, and may stop all other threads before it
     * finishes.
     */
    private void keepJvmFor(LeaderThread stopping) {
        if (reason == null) {
            calls.client
                    .closing()
                    .keepJvmUntil(stopping.ended().toCompletionStage().toCompletableFuture());
        }
    }

    private synchronized void interruptUnlessSeen() {
        if (leader != null && phase == HoldPhase.STOP_REQUESTED) {
            leader.interrupt();
        }
    }

    /** Marks the hold as lost, and interrupts a leader. Returns false if the hold was already lost or closed. */
    synchronized boolean lose(String cause) {
        if (!transition(Event.LOSS)) {
            return false;
        }
        if (leader != null) {
            keepJvmFor(leader);
            leader.interrupt();
            leader.term.lost(cause);
        } else if (worker != null) {
            hasInterruptedWorker = true;
            worker.interrupt();
        }
        notifyApplication(reason == null ? cause : reason + ", and then " + cause);
        return true;
    }

    /** Sets the thread that a loss interrupts, or none. Returns whether a loss has interrupted an earlier one. */
    synchronized boolean interruptOnLoss(@Nullable Thread thread) {
        worker = thread;
        return hasInterruptedWorker;
    }

    /** Marks the hold as closed. Returns false if it was already closed. */
    synchronized boolean close() {
        wakeWaiters();
        return transition(Event.CLOSE);
    }

    /** Adds a listener for a stop request or a loss. This counts as a check, because the application will learn of a stop request. */
    synchronized void addListener(Runnable listener) {
        transition(Event.CHECK);
        listeners.add(listener);
        if (reason != null) {
            notifyApplication(reason);
        }
    }

    /**
     * Counts {@code waiter} down when the hold becomes stopping, lost or closed, so that a thread can wait for several holds.
     *
     * @return an action that removes the waiter
     */
    synchronized Runnable addWaiter(CountDownLatch waiter) {
        waiters.add(waiter);
        return () -> {
            synchronized (this) {
                waiters.remove(waiter);
            }
        };
    }

    private void wakeWaiters() {
        notHeld.countDown();
        waiters.forEach(CountDownLatch::countDown);
    }

    /** Waits until the hold is stopping, lost or closed, or until the timeout expires. */
    void await(long nanos) throws InterruptedException {
        var _ = notHeld.await(nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Clears the interrupt that a stop request or a loss has caused. Returns false if neither happened, or the caller runs neither a leader nor a job.
     */
    synchronized boolean clearInterrupt() {
        Thread caller = Thread.currentThread();
        boolean isFromClient =
                leader == null ? hasInterruptedWorker && caller.equals(worker) : reason != null && leader.is(caller);
        if (isFromClient) {
            Thread.interrupted();
        }
        return isFromClient;
    }

    private boolean transition(Event event) {
        HoldPhase before = phase;
        phase = before.after(event);
        return phase != before;
    }

    private void notifyApplication(String cause) {
        reason = cause;
        wakeWaiters();
        // Outside an election, calling a listener counts as the holder seeing the stop request. For a leader, only a
        // check by the callback's own thread counts.
        if (leader == null && !listeners.isEmpty()) {
            check();
        }
        listeners.forEach(calls::offLoop);
        listeners.clear();
    }
}
