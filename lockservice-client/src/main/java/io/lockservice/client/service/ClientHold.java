package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link HeldLock} that is lost for good one stop margin before its session's lease ends. The {@code HeldLock} itself reports a loss
 * only when the session has expired. Thread-safe.
 */
final class ClientHold implements Hold, Resource {
    private final Calls calls;
    private final String name;
    private final HeldLock lock;
    private final Session session;
    private final long marginNanos;
    private final long lockDelayMs;
    private final CountDownLatch over = new CountDownLatch(1);

    // This object's monitor guards these four.
    private final List<Runnable> listeners = new ArrayList<>();
    private @Nullable String loss;
    private boolean isClosed;
    private @Nullable Thread leader;

    // Confined to the loop.
    private Loop.@Nullable Timer timer;
    private Runnable atEnd = () -> {};
    private @Nullable Thread taker;

    ClientHold(Calls calls, String name, HeldLock lock, long lockDelayMs) {
        this.calls = calls;
        this.name = name;
        this.lock = lock;
        this.session = lock.session();
        this.marginNanos = TimeUnit.MILLISECONDS.toNanos(Lease.stopMarginMs(session.leaseMs()));
        this.lockDelayMs = lockDelayMs;
    }

    /** Begins to look for a loss, on the loop. Returns whether the lock is still held. */
    boolean watch() {
        // Timers are late after the machine was suspended, but the session notices that.
        SessionListener jeopardy = new SessionListener() {
            @Override
            public void jeopardy(Session doubtful) {
                remainingNanos();
            }
        };
        session.addOwnListener(jeopardy);
        Promise<Void> stopped = Promise.promise();
        Resource atClose = () -> serviceCloses(stopped.future());
        calls.keep(atClose);
        lookAtLease();
        lock.onLost(reason -> lose(reason.detail()));
        lock.atEnd(() -> {
            session.removeListener(jeopardy);
            calls.forget(atClose);
            stopped.tryComplete();
            if (timer != null) {
                timer.cancel();
            }
            atEnd.run();
        });
        return isHeld();
    }

    /** The thread that has waited for this lock, and probably works under it. On the loop. */
    void takenBy(Thread thread) {
        taker = thread;
    }

    /**
     * Tells the work, and returns how long the close waits for it. A hold without a living thread may have been forgotten, so it gets
     * only the stop margin. Either way the lock stays in the cell until the hold is closed or the lease runs out.
     */
    private Future<Void> serviceCloses(Future<Void> stopped) {
        lose("its client was closed");
        if (taker != null && calls.waitsForClose(taker)) {
            return Future.succeededFuture();
        }
        session.keepLocksUntil(stopped);
        return taker != null && taker.isAlive()
                ? stopped
                : calls.loop.within(TimeUnit.NANOSECONDS.toMillis(marginNanos), stopped);
    }

    /** Runs {@code task} when the lock is released or lost in the cell. On the loop. */
    void atEnd(Runnable task) {
        atEnd = task;
    }

    private void lookAtLease() {
        long nanos = remainingNanos();
        if (nanos > 0) {
            timer = calls.loop.after(TimeUnit.NANOSECONDS.toMillis(nanos), this::lookAtLease);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return lock.token();
    }

    @Override
    public String sequencer() {
        return lock.sequencer();
    }

    @Override
    public boolean isHeld() {
        return remainingNanos() > 0;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    private long remainingNanos() {
        long nanos = session.remainingNanos() - marginNanos;
        if (lock.isOver()) {
            lose("its session has ended, or an operator has released it");
        } else if (nanos <= 0) {
            lose("the client could not renew its lease in time");
        }
        return over.getCount() == 0 ? 0 : nanos;
    }

    @Override
    public boolean waitLost(Duration timeout) throws InterruptedException {
        try {
            if (isHeld() && !over.await(Checked.wait(timeout).toNanos(), TimeUnit.NANOSECONDS) && isHeld()) {
                return false;
            }
        } catch (InterruptedException e) {
            if (!isFormerLeader()) {
                throw e;
            }
        }
        if (isFormerLeader()) {
            // The work knows of the loss now, so the interrupt would only break its cleanup.
            Thread.interrupted();
        }
        return true;
    }

    private synchronized boolean isFormerLeader() {
        return loss != null && Thread.currentThread().equals(leader);
    }

    @Override
    public void waitLost() throws InterruptedException {
        waitLost(Duration.ofSeconds(Long.MAX_VALUE));
    }

    @Override
    public synchronized void onLost(Runnable listener) {
        Runnable call = () -> UserCode.run("a listener for the loss of " + name, listener::run);
        if (loss != null) {
            calls.offLoop(call);
        } else {
            listeners.add(call);
        }
    }

    /** Ends the hold for the program, unless it has ended. The cell keeps the lock a little longer, so that the work can stop. */
    void lose(String why) {
        synchronized (this) {
            if (loss != null || isClosed) {
                return;
            }
            loss = why;
            if (leader != null) {
                leader.interrupt();
            }
            over.countDown();
            listeners.forEach(calls::offLoop);
        }
        // The session may live on. Work that hangs must then keep others out no longer than an expiry would.
        calls.loop.after(session.remainingMs() + lockDelayMs, () -> {
            // A service that closes lets the lease run out instead.
            if (!calls.isClosed()) {
                lock.release();
            }
        });
    }

    /** Whether the lock was lost before it was closed. */
    boolean isLost() {
        remainingNanos();
        synchronized (this) {
            return loss != null;
        }
    }

    /** A loss interrupts {@code thread} from now on; null for none. */
    synchronized void interruptAtLoss(@Nullable Thread thread) {
        leader = thread;
    }

    /** Whether the leader's work has called {@link System#exit}, and so never ends. */
    synchronized boolean isLeaderExiting() {
        return leader != null && UserCode.isExiting(leader);
    }

    /** Asks the cell. If it has released the lock, the lock is lost afterwards. */
    Future<Boolean> check() {
        return lock.check().onSuccess(valid -> {
            if (!valid) {
                lose("the cell has refused its sequencer");
            }
        });
    }

    @Override
    public void close() {
        remainingNanos();
        String why;
        synchronized (this) {
            if (!markClosed()) {
                return;
            }
            why = loss;
        }
        if (why == null) {
            lock.close();
        } else {
            // The cell is probably away, so a wait would only delay the news.
            lock.release();
            throw new LockLostException("lock-lost", name + " was lost while this program used it: " + why, null);
        }
    }

    @Override
    public Future<Void> end() {
        markClosed();
        return lock.release();
    }

    /** Returns false if the hold was closed before. */
    private synchronized boolean markClosed() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        over.countDown();
        return wasOpen;
    }

    @Override
    public String toString() {
        return name + " (token " + token() + (isHeld() ? ", held)" : ", not held)");
    }
}
