package io.lockservice.client.service;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How a hold has ended, and what its program knows of that. A <em>stop</em> asks the work to end while the lock is still safe. A
 * <em>loss</em> may come at any time, also after a stop. The program sees both in the same way. Thread-safe.
 */
final class HoldEnd {
    private final Executor listenerThreads;
    private final @Nullable LeaderThread leader;
    private final CountDownLatch over = new CountDownLatch(1);
    private final List<Runnable> listeners = new ArrayList<>();
    private @Nullable String reason;
    private boolean isLost;
    private boolean isClosed;
    private boolean hasLooked;
    private boolean isSeen;

    /** {@code leader} is null for a lock outside an election. */
    HoldEnd(Executor listenerThreads, @Nullable LeaderThread leader) {
        this.listenerThreads = listenerThreads;
        this.leader = leader;
    }

    /** Asks the work to end. If it looks at its hold, it may finish its step for {@code graceMs}. Returns false if the hold had ended before. */
    synchronized boolean stop(String why, long graceMs) {
        if (isOver()) {
            return false;
        }
        if (leader != null) {
            leader.stop(why, hasLooked ? graceMs : 0);
        }
        tell(why);
        return true;
    }

    /** Returns false if the hold was lost or closed before. */
    synchronized boolean lose(String why) {
        if (!needsLock()) {
            return false;
        }
        isLost = true;
        if (leader != null) {
            leader.lose(why);
        }
        tell(reason == null ? why : reason + ", and then " + why);
        return true;
    }

    private void tell(String why) {
        reason = why;
        over.countDown();
        isSeen |= !listeners.isEmpty();
        listeners.forEach(listenerThreads::execute);
        listeners.clear();
    }

    /** Returns false if the hold was closed before. */
    synchronized boolean close() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        over.countDown();
        return wasOpen;
    }

    /** The program asks about its hold. Returns whether that is over. */
    synchronized boolean look() {
        hasLooked = true;
        if (reason != null) {
            isSeen = true;
            if (leader != null) {
                leader.notices();
            }
        }
        return isOver();
    }

    synchronized void listen(Runnable listener) {
        hasLooked = true;
        listeners.add(listener);
        if (reason != null) {
            tell(reason);
        }
    }

    /** Waits until the hold is over, or for this time. */
    void await(long nanos) throws InterruptedException {
        boolean unused = over.await(nanos, TimeUnit.NANOSECONDS);
    }

    boolean isOver() {
        return over.getCount() == 0;
    }

    /** Whether a stop or a loss came before the close. */
    synchronized boolean isTold() {
        return reason != null;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Whether the work may still rely on the lock, as it does during a stop. */
    synchronized boolean needsLock() {
        return !isLost && !isClosed;
    }

    /** Why the block has failed; null if it has not. A block that has seen a stop may have quit halfway. */
    synchronized @Nullable String failure() {
        return isLost || isSeen ? reason : null;
    }
}
