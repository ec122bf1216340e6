package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.api.LockMode;
import io.lockservice.api.Sequencer;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.internal.Closing;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.HeldLocks;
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
    static final String CLIENT_CLOSED = "its client was closed";

    private final Calls calls;
    private final String name;
    private final HeldLock lock;
    private final @Nullable HeldLocks several;
    private final List<HeldLock> all;
    private final Session session;
    private final long marginNanos;
    private final LockKind kind;
    private final @Nullable LeaderThread leader;
    private final CountDownLatch over = new CountDownLatch(1);

    // This object's monitor guards these three.
    private final List<Runnable> listeners = new ArrayList<>();
    private @Nullable String loss;
    private boolean isClosed;

    // Confined to the loop.
    private Loop.@Nullable Timer timer;
    private final Promise<Void> closed = Promise.promise();
    private @Nullable Thread taker;
    private final Promise<Void> gone = Promise.promise();
    private Future<Void> work = gone.future();

    /** {@code leader} is null for a lock outside an election. If there are {@code several} locks, {@code lock} is the last one. */
    ClientHold(
            Calls calls,
            String name,
            HeldLock lock,
            @Nullable HeldLocks several,
            LockKind kind,
            @Nullable LeaderThread leader) {
        this.leader = leader;
        this.calls = calls;
        this.name = name;
        this.lock = lock;
        this.several = several;
        this.all = several == null ? List.of(lock) : several.all();
        this.session = lock.session();
        this.marginNanos = TimeUnit.MILLISECONDS.toNanos(Lease.stopMarginMs(session.leaseMs()));
        this.kind = kind;
    }

    /** Begins to look for a loss, on the loop. */
    void watch() {
        // Timers are late after the machine was suspended, but the session notices that.
        SessionListener jeopardy = new SessionListener() {
            @Override
            public void jeopardy(Session doubtful) {
                remainingNanos();
            }
        };
        session.addOwnListener(jeopardy);
        calls.holds.add(this);
        // The work of a leader may make calls after its lock has gone.
        Future.join(gone.future(), leader == null ? gone.future() : leader.ended())
                .onComplete(ignored -> calls.holds.remove(this));
        lookAtLease();
        all.forEach(each -> each.onLost(reason -> lose(reason.detail())));
        Future.join(all.stream()
                        .map(each -> Future.future(end -> each.atEnd(end::complete)))
                        .toList())
                .onComplete(ended -> {
                    session.removeListener(jeopardy);
                    gone.tryComplete();
                    if (timer != null) {
                        timer.cancel();
                    }
                });
    }

    /** The thread that has waited for this lock, and probably works under it. On the loop. */
    void takenBy(Thread thread) {
        taker = thread;
    }

    /**
     * Tells the work, and returns how long the close waits for it. A hold without a living thread may have been forgotten, so it gets
     * only the stop margin. Either way the lock stays in the cell until the hold is closed or the lease runs out.
     */
    Future<Void> serviceCloses(@Nullable Thread closer) {
        stop(CLIENT_CLOSED);
        if (isLeaderExiting() || (taker != null && Closing.waitsForClose(taker, closer))) {
            work = Future.succeededFuture();
        } else if (leader != null) {
            work = leader.ended();
        }
        if (!gone.future().isComplete()) {
            session.keepLocksUntil(work);
        }
        return leader != null || (taker != null && taker.isAlive())
                ? work
                : calls.loop.within(TimeUnit.NANOSECONDS.toMillis(marginNanos), work);
    }

    /** Whether work may still run under this hold. On the loop. */
    boolean isInUse() {
        return !work.isComplete();
    }

    /** Releases the lock in the cell. A later {@link #close} still reports the loss. */
    Future<Void> release() {
        return several == null ? lock.release() : several.release();
    }

    /** Completes on the loop when the lock is released or lost in the cell. */
    Future<Void> gone() {
        return gone.future();
    }

    /** Completes on the loop when the program has closed this hold, if it is reentrant. */
    Future<Void> closed() {
        return closed.future();
    }

    /** Whether this hold is open, and at least as strong as a lock in that mode. */
    synchronized boolean covers(LockMode mode) {
        return !isClosed && (lock.mode() == LockMode.EXCLUSIVE || mode == LockMode.SHARED);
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
        if (all.size() == 1 || all.stream().noneMatch(HeldLock::isOver)) {
            return grantedSequencer();
        }
        // No grant has the token 0. The sequencer of the ended lock would be valid while its release is on the way.
        Sequencer last = Sequencer.parse(grantedSequencer()).orElseThrow();
        return new Sequencer(last.name(), last.mode(), last.instance(), last.lockGeneration(), 0).toString();
    }

    /** The sequencer that this hold had at first. */
    String grantedSequencer() {
        return lock.sequencer();
    }

    @Override
    public boolean isHeld() {
        boolean isHeld = remainingNanos() > 0;
        if (!isHeld && leader != null) {
            leader.notices();
        }
        return isHeld;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    private long remainingNanos() {
        long nanos = session.remainingNanos() - marginNanos;
        if (several == null ? lock.isOver() : all.stream().anyMatch(HeldLock::isOver)) {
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
        return leader != null && leader.notices();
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

    /** Tells the work to stop while the lock is still safe. */
    void stop(String why) {
        tell(why, true);
    }

    private void lose(String why) {
        tell(why, false);
    }

    /** Ends the hold for the program, unless it has ended. The cell keeps the lock a little longer, so that the work can stop. */
    private void tell(String why, boolean inOrder) {
        synchronized (this) {
            if (loss != null || isClosed) {
                return;
            }
            loss = why;
            if (leader != null) {
                leader.tell(why, inOrder);
            }
            over.countDown();
            listeners.forEach(calls::offLoop);
        }
        // The session may live on. Work that hangs must then keep others out no longer than an expiry would.
        calls.loop.after(
                Math.max(session.remainingMs(), inOrder ? kind.stopMs() : 0)
                        + kind.options().lockDelayMs(),
                () -> {
                    // A service that closes lets the lease run out instead.
                    if (!calls.isClosing()) {
                        release();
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

    /** Whether the leader's work has called {@link System#exit}, and so never ends. */
    boolean isLeaderExiting() {
        return leader != null && leader.isExiting();
    }

    /** Asks the cell, but does not wait out an outage. If the cell has released the lock, the lock is lost afterwards. */
    Future<Void> check() {
        if (!isHeld()) {
            return Future.succeededFuture();
        }
        return calls.loop.within(
                calls.client.retries().patienceMs(), lock.check().onSuccess(valid -> {
                    if (!valid) {
                        lose("the cell has refused its sequencer");
                    }
                }));
    }

    @Override
    public void close() {
        remainingNanos();
        if (!markClosed()) {
            return;
        }
        if (isLost()) {
            // The cell is probably away, so a wait would only delay the news.
            release();
            throwIfLost();
        } else if (several == null) {
            lock.close();
        } else {
            several.close();
        }
    }

    void throwIfLost() {
        remainingNanos();
        synchronized (this) {
            if (loss != null) {
                throw new LockLostException("lock-lost", name + " was lost while this program used it: " + loss, null);
            }
        }
    }

    @Override
    public Future<Void> end() {
        markClosed();
        return release();
    }

    /** Returns false if the hold was closed before. */
    private synchronized boolean markClosed() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        over.countDown();
        if (kind.isReentrant()) {
            calls.loop.execute(closed::tryComplete);
        }
        return wasOpen;
    }

    @Override
    public String toString() {
        return name + " (token " + token() + (isHeld() ? ", held)" : ", not held)");
    }
}
