package io.lockservice.client.service;

import io.lockservice.Hold;
import io.lockservice.HoldState;
import io.lockservice.LockLostException;
import io.lockservice.api.LockMode;
import io.lockservice.api.Sequencer;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.internal.lock.ThreadTransactions;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hold} that the application receives, which reports a loss early enough for the application to stop its work.
 *
 * <p>If the lease cannot be renewed, a {@link HeldLock} reports a loss only when its session has expired, and by then another client may
 * hold the lock. This class reports the loss before the lease ends. The time between that report and the end of the lease is the <i>stop
 * margin</i>. The hold stays lost even if the session recovers. A loss does not release the lock: the session keeps it until the
 * application closes the hold, or until the hold exceeds its maximum hold time.
 *
 * <p>Elections also use this class. Here, <i>leader</i> means the application that has won an election, not the leader of the cell. The
 * leader's <i>callback</i> is the application code that runs while it leads.
 *
 * <p>{@link HoldMachine} stores the state and notifies the application. {@link HolderCode} waits for the application's code to stop. The
 * methods of {@code Hold} are thread-safe.
 */
final class ClientHold implements Hold, Resource {
    /** How long the client waits after the maximum hold time before it releases the lock, so that the application's code can stop. */
    private static final long MAX_HOLD_GRACE_MS = 1_000;

    private final Calls calls;
    private final String name;
    private final List<HeldLock> locks;

    /** The lock that was granted last. It provides the token and the sequencer of the hold, because its token is the largest. */
    private final HeldLock newestLock;

    private final Session session;
    private final long marginNanos;
    private final long grantedNanos;
    private final HoldSettings settings;
    private final @Nullable LeaderThread leader;
    private final HoldMachine machine;
    private final HolderCode code;

    /** Completes on the event loop when every lock of this hold is released or lost. */
    private final Promise<Void> locksEnded = Promise.promise();

    /** The timer for the next check of the lease. This field is used only on the event loop. */
    private Loop.@Nullable Timer leaseTimer;

    /** The number of locks that are neither released nor lost. This field is used only on the event loop. */
    private int remainingLocks;

    /** Removes a reentrant hold from {@link LockOwners}. See {@link #setOwner}. */
    private volatile @Nullable Runnable onClose;

    private ClientHold(
            Calls calls, String name, List<HeldLock> locks, HoldSettings settings, @Nullable LeaderThread leader) {
        this.calls = calls;
        this.name = name;
        this.locks = locks;
        this.remainingLocks = locks.size();
        this.newestLock = locks.getLast();
        this.session = newestLock.session();
        this.marginNanos = TimeUnit.MILLISECONDS.toNanos(settings.stopMarginMs(session.leaseMs()));
        this.grantedNanos = calls.loop.elapsedNanos();
        this.settings = settings;
        this.leader = leader;
        this.machine = new HoldMachine(
                calls, leader, settings.graceMs(calls.client.retries().operationTimeoutMs()));
        this.code = new HolderCode(calls, name, settings, leader, locksEnded.future());
    }

    /** Creates a hold and starts to monitor its locks. {@code leader} is null outside an election. Must be called on the event loop. */
    static ClientHold create(
            Calls calls, String name, List<HeldLock> locks, HoldSettings settings, @Nullable LeaderThread leader) {
        ClientHold hold = new ClientHold(calls, name, locks, settings, leader);
        hold.startMonitoring();
        return hold;
    }

    private void startMonitoring() {
        // The timer of watchLease fires late if the machine was suspended. The session detects a suspension earlier.
        SessionListener jeopardyListener = new SessionListener() {
            @Override
            public void jeopardy(Session ignored) {
                detectLoss();
            }
        };
        session.addListener(jeopardyListener);
        // Track this hold until its locks have ended and the application's code has returned. A leader's callback may
        // still call the service after its lock was released or lost.
        calls.lifecycle.track(this, code.returned().transform(_ -> locksEnded.future()));
        locksEnded.future().onComplete((_, _) -> {
            if (leaseTimer != null) {
                leaseTimer.cancel();
            }
            detectLoss();
            session.removeListener(jeopardyListener);
        });
        watchLease();
        if (settings.maxHoldMs() > 0) {
            calls.loop
                    .within(settings.maxHoldMs() + MAX_HOLD_GRACE_MS, locksEnded.future())
                    .onSuccess(_ -> releaseAfterMaxHold());
        }
        for (HeldLock each : locks) {
            each.onLost(reason -> markLost(reason.detail()));
            each.onEnd(() -> {
                if (--remainingLocks == 0) {
                    locksEnded.complete();
                }
            });
        }
    }

    /**
     * Checks whether the hold is lost. If it is not, schedules the next check for one stop margin before the lease ends, or for the maximum
     * hold time if that is earlier. By then the lease has usually been renewed, and another check is scheduled.
     */
    private void watchLease() {
        detectLoss();
        if (machine.phase().ownsLock() && !locksEnded.future().isComplete()) {
            leaseTimer = calls.loop.after(TimeUnit.NANOSECONDS.toMillis(remainingNanos()), this::watchLease);
        }
    }

    /**
     * Marks the hold as lost if its time is up or one of its locks has ended. Every query of the state calls this method first, so the
     * result is correct even if a pause of the process has delayed the timers.
     */
    private void detectLoss() {
        if (nanosUntilMaxHold() <= 0) {
            markLost("its maximum hold time of " + settings.maxHoldMs() + " ms has elapsed");
        } else if (hasEndedLock()) {
            markLost("its session has expired or was closed, or an operator has released it");
        } else if (session.remainingNanos() <= marginNanos) {
            markLost("the client could not renew its lease in time");
        }
    }

    /** Returns whether one of the locks was released or lost. */
    boolean hasEndedLock() {
        return locks.size() == 1 ? newestLock.isOver() : locks.stream().anyMatch(HeldLock::isOver);
    }

    /** Returns how long the application may rely on the lock if the lease is not renewed again. */
    private long remainingNanos() {
        return Math.max(0, Math.min(session.remainingNanos() - marginNanos, nanosUntilMaxHold()));
    }

    private long nanosUntilMaxHold() {
        return settings.maxHoldMs() == 0
                ? Long.MAX_VALUE
                : TimeUnit.MILLISECONDS.toNanos(settings.maxHoldMs()) - (calls.loop.elapsedNanos() - grantedNanos);
    }

    private void markLost(String reason) {
        if (machine.lose(reason)) {
            calls.loop.after(0, code::startStopTimer);
        }
    }

    /**
     * Releases the locks because the maximum hold time and its grace period have passed. This is the only case in which the client releases
     * a lock while the application's code may still be running. The application chooses this behavior by setting {@code maxHold}.
     */
    private void releaseAfterMaxHold() {
        if (!locksEnded.future().isComplete()) {
            detectLoss();
            release();
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long token() {
        return newestLock.token();
    }

    @Override
    public String sequencer() {
        if (locks.size() == 1 || !hasEndedLock()) {
            return grantedSequencer();
        }
        // One of the hold's locks was released or lost, so the cell must reject writes that use the hold's sequencer.
        // The newest lock may still be held, and even the sequencer of a released lock stays valid until the cell
        // processes the release. Return a sequencer with the token 0 instead, which is never valid.
        return invalidSequencer();
    }

    /** Returns a sequencer that the cell always rejects. */
    String invalidSequencer() {
        Sequencer last = Sequencer.parse(grantedSequencer()).orElseThrow();
        return new Sequencer(last.name(), last.mode(), last.instance(), last.lockGeneration(), 0).toString();
    }

    /** Returns the sequencer that the cell has granted. Unlike {@link #sequencer}, it never changes. */
    String grantedSequencer() {
        return newestLock.sequencer();
    }

    @Override
    public boolean isHeld() {
        return state() == HoldState.HELD;
    }

    @Override
    public HoldState state() {
        detectLoss();
        return machine.check();
    }

    @Override
    public Duration remaining() {
        return isHeld() ? Duration.ofNanos(remainingNanos()) : Duration.ZERO;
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
        machine.addListener(() -> UserCode.run("a listener for the loss of " + name, listener::run));
    }

    @Override
    public void stepDown() {
        if (leader == null) {
            Hold.super.stepDown();
        } else if (isActive()) {
            leader.term.stepsDown();
            machine.stop("the leader has stepped down");
            machine.check();
            calls.loop.execute(() -> stop(null));
        }
    }

    @Override
    public void close() {
        String failure = failure();
        if (machine.close()) {
            if (failure != null) {
                // Do not wait for the release. After a loss, the cell is probably unreachable.
                end();
                throwIfFailed(failure);
            }
            calls.client.closing().release(name, this::end);
            for (HeldLock each : locks) {
                throwIfFailed(each.wasLostBeforeRelease() ? HeldLock.LOST_BEFORE_RELEASE : null);
            }
        }
    }

    @Override
    public Future<Void> end() {
        machine.close();
        Runnable task = onClose;
        if (task != null) {
            calls.loop.execute(task);
        }
        return release();
    }

    /** Releases the locks in the cell without closing the hold, so a later {@link #close} reports a loss. */
    Future<Void> release() {
        return locks.size() == 1
                ? newestLock.discard()
                : Future.join(locks.stream().map(HeldLock::discard).toList()).mapEmpty();
    }

    /**
     * Returns the current phase. Unlike {@link #state}, this method does not record that the application has checked its hold. That record
     * matters because {@link #close} throws if the application has seen a request to stop, so the client's own checks must not count.
     */
    HoldPhase phase() {
        detectLoss();
        return machine.phase();
    }

    /** Same as {@link #isHeld}, but does not record that the application has checked its hold. */
    boolean isActive() {
        return phase().state == HoldState.HELD;
    }

    /** Returns whether the lock with this absolute name is one of the locks of this hold. */
    boolean hasLock(String fullName) {
        return locks.stream().anyMatch(each -> Calls.withoutCell(each.name()).equals(Calls.withoutCell(fullName)));
    }

    /** See {@link HoldMachine#addWaiter}. */
    Runnable addWaiter(CountDownLatch waiter) {
        return machine.addWaiter(waiter);
    }

    /** Returns whether this hold is open, and its mode is at least as strong as {@code mode}. */
    boolean covers(LockMode mode) {
        return !machine.phase().isClosed() && (newestLock.mode() == LockMode.EXCLUSIVE || mode == LockMode.SHARED);
    }

    /** Returns whether the hold was asked to stop, or was lost, before it was closed. */
    boolean wasStoppedOrLost() {
        detectLoss();
        return machine.wasStoppedOrLost();
    }

    /**
     * Returns the reason why {@link #close} must throw, or null if there is none. It must throw if the hold was lost, or if the application
     * has seen a request to stop and so may have left its work incomplete.
     */
    @Nullable
    String failure() {
        detectLoss();
        return machine.failure();
    }

    /** Throws a {@link LockLostException} that gives {@code failure} as the reason. Does nothing if {@code failure} is null. */
    void throwIfFailed(@Nullable String failure) {
        if (failure != null) {
            throw new LockLostException("lock-lost", name + " " + failure, null);
        }
    }

    /** See {@link HoldMachine#interruptOnLoss}. */
    boolean interruptOnLoss(@Nullable Thread thread) {
        return machine.interruptOnLoss(thread);
    }

    // The following methods must be called on the event loop.

    /**
     * Records the thread that acquired this hold with a blocking call.
     *
     * @param onOwnershipEnd removes the hold from {@link LockOwners}. It normally runs when the locks are released or lost. For a reentrant
     *     hold, it runs only when the hold is closed, so that a nested call still finds the lost hold and fails. Otherwise the nested call
     *     would acquire the lock again, and the outer block would continue as if it had never lost the lock
     */
    void setOwner(Thread thread, Runnable onOwnershipEnd) {
        code.setOwner(thread);
        if (settings.isReentrant()) {
            onClose = onOwnershipEnd;
        } else {
            locksEnded.future().onComplete(_ -> onOwnershipEnd.run());
        }
    }

    /** Returns whether this hold is open, and {@code thread} runs the code under it. */
    boolean isOpenIn(Thread thread) {
        return !machine.phase().isClosed() && code.runsOn(thread);
    }

    /** Returns whether the application's code may still be running under this hold. */
    boolean isInUse() {
        return !code.finished().isComplete();
    }

    /** Asks the application's code to stop. {@link HolderCode#awaitStop} describes the parameter and the result. */
    Future<Void> stop(@Nullable Thread closer) {
        detectLoss();
        ServiceParts.BeanOption bean = settings.bean();
        boolean isShuttingDown = calls.lifecycle.phase() != ClientPhase.OPEN
                || (bean != null && bean.isClosing().getAsBoolean());
        machine.stop(isShuttingDown ? "the application is shutting down" : "it has left the election");
        return code.awaitStop(session, closer);
    }

    /**
     * Asks a leader's callback to stop. The returned future waits for the callback to return, and then for {@code handedOver}. A callback
     * that has called {@link System#exit} never returns, so in that case this method releases the lock itself.
     */
    Future<Void> resign(Future<Void> handedOver) {
        stop(null);
        return code.finished().compose(_ -> leader != null && leader.isExiting() ? end() : handedOver);
    }

    /**
     * Asks the cell whether the locks are still held, and marks the hold as lost if one is not. If the cell does not respond within the
     * connection's outage timeout, the future succeeds without waiting for the response.
     */
    Future<Void> verify() {
        if (!isActive()) {
            return Future.succeededFuture();
        }
        Future<?> checked = Future.join(locks.stream()
                .map(each -> each.check().onSuccess(valid -> {
                    if (!valid) {
                        markLost("the cell has rejected its sequencer");
                    }
                }))
                .toList());
        return calls.loop.within(calls.client.retries().connection().outageTimeoutMs(), checked);
    }

    /** Asks the cell whether the locks are still held, and throws if they were lost. This method blocks. */
    void verifyBeforeCommit() {
        ThreadTransactions.verifyBeforeCommit(calls.client, this::verify);
        if (phase().state == HoldState.LOST) {
            throwIfFailed(failure());
        }
    }

    @Override
    public String toString() {
        return name + " (token " + token() + ", " + phase().state.name().toLowerCase(Locale.ROOT) + ")";
    }
}
