package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.LockLostException;
import io.lockservice.LockService;
import io.lockservice.api.LockMode;
import io.lockservice.api.Sequencer;
import io.lockservice.client.Loop;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.internal.Closing;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.HeldLocks;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Lease;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link HeldLock} that is lost for good one stop margin before its session's lease ends. The {@code HeldLock} itself reports a loss
 * only when the session has expired. Thread-safe.
 */
final class ClientHold implements Hold, Resource {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    private final Calls calls;
    private final String name;
    private final HeldLock lock;
    private final @Nullable HeldLocks several;
    private final List<HeldLock> all;
    private final Session session;
    private final long marginNanos;
    private final LockKind kind;
    private final @Nullable LeaderThread leader;
    private final HoldEnd end;

    // Confined to the loop.
    private Loop.@Nullable Timer timer;
    private final Promise<Void> closed = Promise.promise();
    private @Nullable Thread taker;
    private long stopEndNanos;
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
        this.end = new HoldEnd(calls::offLoop, leader);
        this.stopEndNanos = calls.loop.nanoTime();
    }

    /** Begins to look for a loss, on the loop. */
    void watch() {
        // Timers are late after the machine was suspended, but the session notices that.
        SessionListener jeopardy = new SessionListener() {
            @Override
            public void jeopardy(Session doubtful) {
                safeNanos();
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
        long stopMs = Math.max(kind.stopMs(), calls.client.retries().operationTimeoutMs());
        stop("its client was closed", stopMs, stopMs / 2);
        Thread thread = taker;
        if (leader != null) {
            work = calls.client.closing().orExit(leader.ended(), leader::isExiting, Math.max(stopMs, stopLeftMs()));
        } else if (thread != null) {
            work = calls.client.closing().orExit(work, () -> Closing.waitsForClose(thread, closer), stopMs);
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

    /** What is left of the time that the work has got to stop. On the loop. */
    long stopLeftMs() {
        return Loop.ceilMs(stopEndNanos - calls.loop.nanoTime());
    }

    /** Whether this hold is open, and that thread works under it. On the loop. */
    boolean isOpenIn(Thread thread) {
        return !end.isClosed() && (leader == null ? thread.equals(taker) : leader.is(thread));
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
    boolean covers(LockMode mode) {
        return !end.isClosed() && (lock.mode() == LockMode.EXCLUSIVE || mode == LockMode.SHARED);
    }

    private void lookAtLease() {
        long nanos = safeNanos();
        if (end.needsLock()) {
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
        safeNanos();
        return !end.look();
    }

    /** Same as {@link #isHeld}, for the client itself. It does not count as the program's look. */
    boolean lasts() {
        safeNanos();
        return !end.isOver();
    }

    @Override
    public Duration remaining() {
        long nanos = safeNanos();
        return end.look() ? Duration.ZERO : Duration.ofNanos(nanos);
    }

    /** How long the lock is safe without a renewal. If it is no longer, this reports the loss. */
    private long safeNanos() {
        long nanos = session.remainingNanos() - marginNanos;
        if (several == null ? lock.isOver() : all.stream().anyMatch(HeldLock::isOver)) {
            lose("its session has ended, or an operator has released it");
        } else if (nanos <= 0) {
            lose("the client could not renew its lease in time");
        }
        return nanos;
    }

    @Override
    public boolean waitLost(Duration timeout) throws InterruptedException {
        try {
            if (isHeld()) {
                end.await(Checked.wait(timeout).toNanos());
            }
        } catch (InterruptedException e) {
            if (isHeld() || !takesInterrupt()) {
                throw e;
            }
        }
        if (isHeld()) {
            return false;
        }
        takesInterrupt();
        return true;
    }

    private boolean takesInterrupt() {
        return leader != null && leader.takesInterrupt();
    }

    @Override
    public void waitLost() throws InterruptedException {
        waitLost(Duration.ofSeconds(Long.MAX_VALUE));
    }

    @Override
    public void onLost(Runnable listener) {
        end.listen(() -> UserCode.run("a listener for the loss of " + name, listener::run));
    }

    /** Tells a leader to stop while its lock is still safe. Work that hangs loses the lock after its stop time. On the loop. */
    void stopLeading() {
        Future<Void> ended = Objects.requireNonNull(leader).ended();
        long stopMs = Math.max(session.remainingMs(), kind.stopMs());
        // A configured stop time limits the grace, even if more of the lease is left.
        long graceMs = (kind.stopMs() > 0 ? kind.stopMs() : stopMs) / 2;
        if (stop("the candidacy has ended", stopMs, graceMs)) {
            long marginMs = TimeUnit.NANOSECONDS.toMillis(marginNanos);
            calls.client
                    .closing()
                    .allowWork(stopMs - marginMs, ended)
                    .onSuccess(waited -> overrun(ended, stopMs, marginMs));
        }
    }

    private void overrun(Future<Void> ended, long stopMs, long marginMs) {
        if (!ended.isComplete() && end.lose("its work did not stop in time")) {
            releaseAfter(marginMs);
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the work for " + name + " has not stopped within " + stopMs
                            + " ms, and loses the lock. End it sooner, or raise its stopTimeout");
        }
    }

    private boolean stop(String why, long stopMs, long graceMs) {
        boolean isStopped = lasts() && end.stop(why, graceMs);
        if (isStopped) {
            stopEndNanos = calls.loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(stopMs);
        }
        return isStopped;
    }

    private void lose(String why) {
        if (end.lose(why)) {
            releaseAfter(session.remainingMs());
        }
    }

    /** The session may live on. Work that hangs must then keep others out no longer than an expiry would. */
    private void releaseAfter(long delayMs) {
        calls.loop.after(delayMs + kind.options().lockDelayMs(), () -> {
            // A service that closes lets the lease run out instead.
            if (!calls.isClosing()) {
                release();
            }
        });
    }

    /** Whether a stop or a loss came before the close. */
    boolean isTold() {
        safeNanos();
        return end.isTold();
    }

    /** Whether this hold is open and not lost, as during a stop. */
    boolean isSafe() {
        return end.needsLock();
    }

    /** Whether the lock is lost, or the program has seen a stop. */
    boolean hasFailed() {
        safeNanos();
        return end.failure() != null;
    }

    /** Completes with {@code ended}. But a leader that calls {@link System#exit} while it stops never ends, so this then releases. */
    Future<Void> releaseAtExit(Future<Void> ended) {
        LeaderThread thread = Objects.requireNonNull(leader);
        return calls.client
                .closing()
                .orExit(ended, thread::isExiting, stopLeftMs())
                .compose(over -> ended.isComplete() ? Future.succeededFuture() : end());
    }

    /** Asks the cell, but does not wait out an outage. If the cell has released the lock, the lock is lost afterwards. */
    Future<Void> check() {
        if (!lasts()) {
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
        safeNanos();
        if (!markClosed()) {
            return;
        }
        release();
        // After a loss the cell is probably away, so a wait would only delay the news.
        throwIfFailed();
        calls.client.closing().release(name, this::release);
    }

    void throwIfFailed() {
        safeNanos();
        String failure = end.failure();
        if (failure != null) {
            throw new LockLostException("lock-lost", name + " was lost while this program used it: " + failure, null);
        }
    }

    @Override
    public Future<Void> end() {
        markClosed();
        return release();
    }

    /** Returns false if the hold was closed before. */
    private boolean markClosed() {
        boolean wasOpen = end.close();
        if (kind.isReentrant()) {
            calls.loop.execute(closed::tryComplete);
        }
        return wasOpen;
    }

    @Override
    public String toString() {
        return name + " (token " + token() + (lasts() ? ", held)" : ", not held)");
    }
}
