package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.HoldState;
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
import java.util.Locale;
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
    private final HoldMachine machine;

    // Confined to the loop.
    private Loop.@Nullable Timer timer;
    private final Promise<Void> closed = Promise.promise();
    private @Nullable Thread taker;
    private final Promise<Void> gone = Promise.promise();
    private @Nullable StopReason stopReason;

    /** Completes when no code of the application runs under this hold anymore. */
    private Future<Void> unused = gone.future();

    /** After a stop request: completes with {@link #unused}, or when the stop timeout expires. */
    private @Nullable Future<Void> stopped;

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
        this.machine = new HoldMachine(calls, leader);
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
        // The work of a leader may make calls after its lock has gone.
        calls.lifecycle.track(this, Future.join(gone.future(), leader == null ? gone.future() : leader.ended()));
        watchLease();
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
     * Asks the callback or the block to stop. Completes when that code has returned, or when the stop timeout of the first request has
     * expired. {@code closer} is the thread that waits for a shutdown. On the loop.
     */
    Future<Void> stop(StopReason reason, @Nullable Thread closer) {
        long timeoutMs = calls.client.retries().operationTimeoutMs();
        safeNanos();
        machine.stop(reason.text, kind.graceMs(timeoutMs));
        if (stopped == null) {
            Closing closing = calls.client.closing();
            Thread thread = taker;
            // A hold without a live thread may have been forgotten, so it gets only the stop margin.
            boolean hasThread = leader != null || (thread != null && thread.isAlive());
            long stopMs = hasThread ? kind.stopMs(timeoutMs) : TimeUnit.NANOSECONDS.toMillis(marginNanos);
            if (leader != null) {
                unused = closing.orExit(leader.ended(), leader::isExiting, stopMs);
            } else if (thread != null) {
                unused = closing.orExit(unused, () -> Closing.waitsForClose(thread, closer), stopMs);
            }
            stopped = closing.allowWork(stopMs, unused).andThen(waited -> loseIfRunning(stopMs));
        }
        if (reason == StopReason.SHUTDOWN
                && stopReason != reason
                && !gone.future().isComplete()) {
            session.keepLocksUntil(unused);
        }
        stopReason = stopReason == StopReason.SHUTDOWN ? stopReason : reason;
        return stopped;
    }

    private void loseIfRunning(long stopMs) {
        if (leader != null && isInUse() && phase().ownsLock()) {
            lose("its callback did not return in time");
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the callback for " + name + " has not returned within " + stopMs
                            + " ms of the request to stop, and loses the lock. Return sooner, or raise its stopTimeout");
        }
    }

    @Override
    public void stepDown() {
        if (leader == null) {
            Hold.super.stepDown();
            return;
        }
        if (!isActive()) {
            return;
        }
        leader.term.stepsDown();
        machine.stop(
                StopReason.STEP_DOWN.text, kind.graceMs(calls.client.retries().operationTimeoutMs()));
        machine.check();
        calls.loop.execute(() -> stop(StopReason.STEP_DOWN, null));
    }

    /** After {@link #stop}: completes when the callback has returned or has called {@link System#exit}. On the loop. */
    Future<Void> unused() {
        return unused;
    }

    boolean isExiting() {
        return leader != null && leader.isExiting();
    }

    /** Whether code of the application may still run under this hold. On the loop. */
    boolean isInUse() {
        return !unused.isComplete();
    }

    /** Whether this hold is open, and that thread works under it. On the loop. */
    boolean isOpenIn(Thread thread) {
        return !machine.phase().isClosed() && (leader == null ? thread.equals(taker) : leader.is(thread));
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
        return !machine.phase().isClosed() && (lock.mode() == LockMode.EXCLUSIVE || mode == LockMode.SHARED);
    }

    private void watchLease() {
        long nanos = safeNanos();
        if (machine.phase().ownsLock()) {
            timer = calls.loop.after(TimeUnit.NANOSECONDS.toMillis(nanos), this::watchLease);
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
        return state() == HoldState.HELD;
    }

    @Override
    public HoldState state() {
        safeNanos();
        return machine.check();
    }

    /** The current state, for the client itself. This call does not count as a check by the application. */
    HoldPhase phase() {
        safeNanos();
        return machine.phase();
    }

    /** Same as {@link #isHeld}, but does not count as a check by the application. */
    boolean isActive() {
        return phase().state == HoldState.HELD;
    }

    @Override
    public Duration remaining() {
        long nanos = safeNanos();
        return machine.check() == HoldState.HELD ? Duration.ofNanos(nanos) : Duration.ZERO;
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
                machine.await(Checked.wait(timeout).toNanos());
            }
        } catch (InterruptedException e) {
            if (isHeld() || !machine.clearInterrupt()) {
                throw e;
            }
        }
        if (isHeld()) {
            return false;
        }
        machine.clearInterrupt();
        return true;
    }

    @Override
    public void waitLost() throws InterruptedException {
        waitLost(Duration.ofSeconds(Long.MAX_VALUE));
    }

    @Override
    public void onLost(Runnable listener) {
        machine.listen(() -> UserCode.run("a listener for the loss of " + name, listener::run));
    }

    /**
     * The session may survive the loss. A callback that hangs must then block other candidates no longer than an expiry would. But a
     * shutdown never releases a lock that is in use, and lets the lease expire instead.
     */
    private void lose(String why) {
        if (machine.lose(why)) {
            calls.loop.after(session.remainingMs() + kind.options().lockDelayMs(), () -> {
                if (stopReason != StopReason.SHUTDOWN && calls.lifecycle.phase() == ClientPhase.OPEN) {
                    release();
                }
            });
        }
    }

    /** Whether a stop or a loss came before the close. */
    boolean wasStoppedOrLost() {
        safeNanos();
        return machine.wasStoppedOrLost();
    }

    /** Whether the lock is lost, or the program has seen a stop. */
    boolean hasFailed() {
        safeNanos();
        return machine.failure() != null;
    }

    /** Asks the cell, but does not wait out an outage. If the cell has released the lock, the lock is lost afterwards. */
    Future<Void> verify() {
        if (!isActive()) {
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
        String failure = machine.failure();
        if (failure != null) {
            throw new LockLostException("lock-lost", name + " " + failure, null);
        }
    }

    @Override
    public Future<Void> end() {
        markClosed();
        return release();
    }

    /** Returns false if the hold was closed before. */
    private boolean markClosed() {
        boolean wasOpen = machine.close();
        if (kind.isReentrant()) {
            calls.loop.execute(closed::tryComplete);
        }
        return wasOpen;
    }

    @Override
    public String toString() {
        return name + " (token " + token() + ", " + phase().state.name().toLowerCase(Locale.ROOT) + ")";
    }
}
