package io.lockservice.client.lock;

import io.lockservice.api.LockMode;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.internal.GivingBack;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock that was granted. It is not bound to a thread.
 *
 * <p>Send {@link #token()} with every write to what the lock protects, and let that resource refuse tokens smaller than the largest it has
 * seen. {@link #isHeld()} can be true just before the process is paused, and the lock lost after the pause: then only the token protects
 * the resource.
 *
 * <p>If the lock is lost and the program never notices, {@link #close()} throws.
 */
public final class HeldLock implements AutoCloseable {
    private final SessionGrant grant;
    private final Session session;
    private final Loss loss;
    private final long acquiredAtNanos;
    private volatile boolean ended;

    /**
     * Whether the program has released this lock or called {@link #onLost}. In both cases, {@link #close} does not throw if the lock is
     * lost.
     */
    private volatile boolean isReleasedOrHasLossListener;

    /**
     * Whether the program's latest query, such as {@link #isHeld()}, returned "not held". The program has then noticed the loss, so
     * {@link #close} does not throw.
     */
    private volatile boolean wasToldNotHeld;

    private volatile long lostAtNanos;

    private volatile @Nullable LockServiceException lossReason;

    /**
     * Whether a transaction that releases this hold has been sent and not answered yet. The cell may already have given the lock to
     * somebody else.
     */
    private volatile boolean isReleaseInDoubt;

    /** Whether the client's loop has processed the release or the loss of this hold. */
    private boolean isReleaseOrLossProcessed;

    /**
     * The request that releases the lock in the cell. Several holds can share one {@link SessionGrant}, and only the last to be released
     * sends this request. Null until then, and for the other holds.
     */
    private @Nullable GivingBack release;

    private Runnable onHoldEnded = () -> {};

    HeldLock(SessionGrant grant) {
        this.grant = grant;
        this.session = grant.session;
        this.loss = new Loss(session.client().loop());
        this.acquiredAtNanos = session.client().loop().nanoTime();
    }

    /** The name of the locked node, with the cell's real name instead of {@code local}. */
    public String name() {
        return grant.name;
    }

    /** The mode in which the lock is held. */
    public LockMode mode() {
        return grant.mode;
    }

    /** The fencing token. It is larger than that of every earlier grant of any lock in the cell. */
    public long token() {
        return grant.token;
    }

    /** An opaque string that proves to the cell and to others that the lock is held. */
    public String sequencer() {
        return grant.sequencer;
    }

    /** The session that holds the lock. */
    public Session session() {
        return session;
    }

    /**
     * Whether the lock is certainly held at this moment, by this process's own clock and without asking the cell. False as soon
     * as the lease runs out here, which is before it ends in the cell; true again if the session turns out to be safe.
     */
    public boolean isHeld() {
        return recordReportedHeldState(isCertainlyHeld());
    }

    private boolean isCertainlyHeld() {
        return !isReleaseInDoubt && !ended && session.state() == Session.State.SAFE;
    }

    /**
     * Returns {@code isHeld}, and remembers whether the program was told that the lock is not held. {@link #close} throws only for a loss
     * that the program has not noticed.
     */
    private boolean recordReportedHeldState(boolean isHeld) {
        wasToldNotHeld = !isHeld;
        return isHeld;
    }

    /**
     * Whether the lock was released or lost, so that {@link #isHeld()} never becomes true again. While the session is only in jeopardy, the
     * lock is not over.
     */
    public boolean isOver() {
        // close() throws only for a loss that the program has not noticed, so record that it was told of the end. A
        // result of false is not recorded as "held", because the session may be in jeopardy.
        return hasEnded() && !recordReportedHeldState(false);
    }

    boolean hasEnded() {
        return ended || session.state() == Session.State.EXPIRED;
    }

    /** How long {@link #isHeld()} stays true without another answer from the cell, in milliseconds; 0 if it is false. */
    public long remainingMs() {
        long remainingMs = isReleaseInDoubt || ended ? 0 : session.remainingMs();
        recordReportedHeldState(remainingMs > 0);
        return remainingMs;
    }

    /** Asks the cell whether the sequencer is valid, as a resource would do. If it is not, the lock counts as lost. */
    public Future<Boolean> check() {
        return grant.check(session.client()::call).map(this::recordReportedHeldState);
    }

    /**
     * Finds out whether the lock is still held or was lost. While the session is in jeopardy, this waits until the cell answers or the
     * session ends.
     *
     * @return false if the lock is lost. Fails with a {@link io.lockservice.client.NoLeaderException} if the cell does not answer in time:
     *     ask again
     */
    public Future<Boolean> settled() {
        return session.client().loop().call(() -> {
            if (ended || session.state() == Session.State.SAFE) {
                return Future.succeededFuture(recordReportedHeldState(!loss.isSo()));
            }
            return grant.check(session::call)
                    .map(valid -> valid || (isReleaseOrLossProcessed && !loss.isSo()))
                    .recover(failure -> failure instanceof SessionExpiredException
                            ? Future.succeededFuture(false)
                            : Future.failedFuture(failure))
                    .map(this::recordReportedHeldState);
        });
    }

    /**
     * Calls {@code listener} on the client's loop if the lock is lost other than by {@link #release}; at once if it is lost
     * already. The listener must not block.
     */
    public void onLost(Consumer<LockServiceException> listener) {
        isReleasedOrHasLossListener = true;
        addInternalLossListener(listener);
    }

    /**
     * Same as {@link #onLost}, for the client's internal listeners. They do not tell the program, so {@link #close} still throws for a loss
     * that the program has not noticed.
     */
    void addInternalLossListener(Consumer<LockServiceException> listener) {
        loss.tell(listener);
    }

    /**
     * Releases the lock, from any thread. {@link #isHeld()} is false from this call on. Releasing twice is no error.
     *
     * <p>A release ends only this hold, never another one of the session.
     *
     * @return completes when the cell has released the lock. Fails if the cell has not confirmed that within the operation timeout, but the
     *     release is then retried for as long as the session lives
     */
    public Future<Void> release() {
        isReleasedOrHasLossListener = true;
        ended = true;
        return session.client().loop().call(() -> releaseOnLoop(GivingBack::inTime));
    }

    /**
     * Same as {@link #release}, but completes only when the cell has released the lock, however long that takes. For recipes.
     *
     * @hidden
     */
    public Future<Void> releaseAtLast() {
        isReleasedOrHasLossListener = true;
        ended = true;
        return session.client().loop().call(() -> releaseOnLoop(GivingBack::done));
    }

    /**
     * Runs {@code task} when this hold is released or lost, or at once if it was. Only the recipe that acquired the lock may call this, on
     * the client's loop.
     *
     * @hidden
     */
    public void atEnd(Runnable task) {
        onHoldEnded = task;
        if (isReleaseOrLossProcessed) {
            task.run();
        }
    }

    /**
     * Releases the lock and treats it as lost. Use it to stop waiting for a session that is in jeopardy. The listeners of {@link #onLost}
     * are called, as after a loss. Does nothing if the lock was released or lost before.
     */
    public void giveUp() {
        isReleasedOrHasLossListener = true;
        session.client().loop().execute(() -> {
            if (!isOver()) {
                release();
                loss.happened(new LockServiceException(
                        "lock-lost",
                        name() + " was given up while its session was in jeopardy: it may have been lost"));
                loss.tellAll();
            }
        });
    }

    /**
     * Tells the program that this lock is lost, because the client is closing. The cell still keeps the lock, so that the program's work
     * has time to stop. Call it on the client's loop.
     *
     * @hidden
     */
    public void revoke() {
        if (!hasEnded()) {
            ended = true;
            loss.happened(new LockServiceException("lock-lost", name() + " is given up, because its client closes"));
            loss.tellAll();
        }
    }

    /**
     * Starts {@link #release}, and waits up to 10 s for it to complete. If called on an event loop, it starts the release and returns at
     * once.
     *
     * @throws LockServiceException with the code {@code lock-lost} if the lock was lost or its lease has run out, and the program has not
     *     noticed. The program has noticed if this object or {@link Session#isSafe} has told it so, if it has a listener here or at the
     *     session, or if a call of this client was refused for the {@link #sequencer}. A release, or the closing of the session or client,
     *     is no loss
     */
    @Override
    public void close() {
        LockServiceException unnoticedLoss = countsLossAsNoticed() ? null : lossExceptionOrNull();
        if (unnoticedLoss != null) {
            // Do not wait for the release: the cell may be unreachable, and a wait would only delay the exception.
            release();
            throw unnoticedLoss;
        }
        isReleasedOrHasLossListener = true;
        ended = true;
        session.client().closing().close("the lock of " + name(), () -> releaseOnLoop(GivingBack::done));
    }

    /**
     * Whether a loss of this lock counts as noticed by the program. {@link #close} throws only for a loss that the program has not noticed.
     */
    boolean countsLossAsNoticed() {
        // A refused call that was fenced by this lock also tells the program of the loss. Refusals from more than one
        // lease before the loss are ignored: they may be transactions that failed on an unrelated condition, which are
        // recorded too.
        long noticedNanos = lossReason == null ? session.client().loop().nanoTime() : lostAtNanos;
        long earliestNanos = noticedNanos - TimeUnit.MILLISECONDS.toNanos(session.leaseMs());
        return isReleasedOrHasLossListener
                || wasToldNotHeld
                || session.isLossKnown(acquiredAtNanos)
                || session.client().refusedFences().wasRefusedSince(sequencer(), earliestNanos);
    }

    /**
     * Returns a {@code lock-lost} exception if the lock was lost or its lease has run out. Returns null if the lock is certainly held, or
     * if the program began to release it before any loss. A lock that the closing client has revoked also gives null.
     */
    @Nullable
    LockServiceException lossExceptionOrNull() {
        boolean isHeldOrReleasing = ended || isReleaseInDoubt || session.state() == Session.State.SAFE;
        // Read lossReason after ended. markLost writes them in the opposite order, so a concurrent loss is never
        // mistaken for a release.
        LockServiceException reason = lossReason;
        if (reason == null && isHeldOrReleasing) {
            return null;
        }
        return new LockServiceException(
                "lock-lost",
                name() + " was lost while this program used it: "
                        + (reason == null ? "its lease has run out" : reason.detail()));
    }

    @Override
    public String toString() {
        return name() + " (" + mode().label() + ", token " + token() + (isCertainlyHeld() ? ", held)" : ", not held)");
    }

    /**
     * Records that the grant is lost. The listeners are called later, by {@link #notifyLossListeners}, unless this hold was already
     * released.
     */
    void markLost(LockServiceException reason) {
        if (!ended) {
            lostAtNanos = session.client().loop().nanoTime();
            lossReason = reason;
            ended = true;
            loss.happened(reason);
            processReleaseOrLoss(true);
        } else if (loss.isSo() && !isReleaseOrLossProcessed) {
            // The hold was ended earlier by revoke().
            processReleaseOrLoss(true);
        }
    }

    boolean isGoneFromCell() {
        return grant.isGone();
    }

    boolean canBeginRelease() {
        return !hasEnded() && !isReleaseInDoubt;
    }

    /**
     * Called before a transaction that releases this hold is sent. Returns true if no other hold of the session shares the lock, so that
     * the transaction must release it in the cell.
     */
    boolean beginRelease(Future<Void> settled) {
        isReleaseInDoubt = true;
        return grant.beginRelease(settled);
    }

    /** Ends this hold after the cell has executed the transaction that releases it. */
    void finishRelease(boolean hadStep) {
        ended = true;
        if (!isReleaseOrLossProcessed) {
            processReleaseOrLoss(false);
            release = grant.removeHolder(this, hadStep);
        }
    }

    /** Called when the transaction of {@link #beginRelease} has a known outcome. If it did not release this hold, the hold continues. */
    void clearReleaseInDoubt() {
        isReleaseInDoubt = false;
    }

    void notifyLossListeners() {
        loss.tellAll();
    }

    private Future<Void> releaseOnLoop(Function<GivingBack, Future<Void>> result) {
        if (!isReleaseOrLossProcessed) {
            processReleaseOrLoss(false);
            release = grant.removeHolder(this, false);
        }
        return release == null ? Future.succeededFuture() : result.apply(release);
    }

    private void processReleaseOrLoss(boolean isLost) {
        isReleaseOrLossProcessed = true;
        long heldNanos = session.client().loop().nanoTime() - acquiredAtNanos;
        session.client().observers().tell(observer -> observer.lockEnded(name(), heldNanos, isLost));
        onHoldEnded.run();
    }
}
