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
 * <p>Send {@link #token()} with every write to what the lock protects, and let that resource refuse tokens smaller than the
 * largest it has seen. {@link #isHeld()} can be true just before the process is paused, and the lock lost after the pause: then
 * only the token protects the resource.
 *
 * <p>If the program never looks at a loss, {@link #close()} throws.
 */
public final class HeldLock implements AutoCloseable {
    private final SessionGrant grant;
    private final Session session;
    private final Loss loss;
    private final long sinceNanos;
    private volatile boolean ended;

    /** Whether the program has released this hold, or has a listener for its loss. */
    private volatile boolean isAttended;

    /** Whether the latest answer to the program was that it does not hold the lock. */
    private volatile boolean isTold;

    private volatile long lostNanos;

    private volatile @Nullable LockServiceException lostFor;

    /** Whether a transaction that releases this hold is on its way. The cell may have given the lock to somebody else already. */
    private volatile boolean isInDoubt;

    /** Whether the loop has seen the release or the loss. */
    private boolean isObserved;

    /** The release in the cell; null unless this hold was the last of its grant. */
    private @Nullable GivingBack release;

    private Runnable atEnd = () -> {};

    HeldLock(SessionGrant grant) {
        this.grant = grant;
        this.session = grant.session;
        this.loss = new Loss(session.client().loop());
        this.sinceNanos = session.client().loop().nanoTime();
    }

    /** The name of the node, with the cell's real name. */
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
        return told(holds());
    }

    private boolean holds() {
        return !isInDoubt && !ended && session.state() == Session.State.SAFE;
    }

    /** Notes an answer to the program about whether it holds the lock. */
    private boolean told(boolean isHeld) {
        isTold = !isHeld;
        return isHeld;
    }

    /**
     * Whether the lock was released or lost, so that {@link #isHeld()} never becomes true again. A session in jeopardy is not
     * enough.
     */
    public boolean isOver() {
        // In jeopardy the answer is false, which must not undo what the program knows.
        return hasEnded() && !told(false);
    }

    boolean hasEnded() {
        return ended || session.state() == Session.State.EXPIRED;
    }

    /** How long {@link #isHeld()} stays true without another answer from the cell, in milliseconds; 0 if it is false. */
    public long remainingMs() {
        long remainingMs = isInDoubt || ended ? 0 : session.remainingMs();
        told(remainingMs > 0);
        return remainingMs;
    }

    /** Asks the cell whether the sequencer is valid, as a resource would do. If it is not, the lock counts as lost. */
    public Future<Boolean> check() {
        return grant.check(session.client()::call).map(this::told);
    }

    /**
     * Whether the lock was kept, as soon as that is known. While the session is in jeopardy, this waits until the cell answers
     * or the session ends.
     *
     * @return false if the lock is lost. Fails with a {@link io.lockservice.client.NoLeaderException} if the cell does not
     *     answer in time: ask again
     */
    public Future<Boolean> settled() {
        return session.client().loop().call(() -> {
            if (ended || session.state() == Session.State.SAFE) {
                return Future.succeededFuture(told(!loss.isSo()));
            }
            return grant.check(session::call)
                    .map(valid -> valid || (isObserved && !loss.isSo()))
                    .recover(failure -> failure instanceof SessionExpiredException
                            ? Future.succeededFuture(false)
                            : Future.failedFuture(failure))
                    .map(this::told);
        });
    }

    /**
     * Calls {@code listener} on the client's loop if the lock is lost other than by {@link #release}; at once if it is lost
     * already. The listener must not block.
     */
    public void onLost(Consumer<LockServiceException> listener) {
        isAttended = true;
        tellOfLoss(listener);
    }

    /** The same for the client's own listeners, which tell the program nothing. */
    void tellOfLoss(Consumer<LockServiceException> listener) {
        loss.tell(listener);
    }

    /**
     * Releases the lock, from any thread. {@link #isHeld()} is false from this call on. Releasing twice is no error.
     *
     * <p>A release ends only this hold, never another one of the session.
     *
     * @return completes when the cell has released the lock. Fails with the reason if it has not by the deadline of a call, but
     *     the release is then retried for as long as the session lives
     */
    public Future<Void> release() {
        isAttended = true;
        ended = true;
        return session.client().loop().call(() -> released(GivingBack::inTime));
    }

    /**
     * Same as {@link #release}, but completes only when the cell has released the lock, however long that takes. For recipes.
     *
     * @hidden
     */
    public Future<Void> releaseAtLast() {
        isAttended = true;
        ended = true;
        return session.client().loop().call(() -> released(GivingBack::done));
    }

    /**
     * Runs {@code task} when this hold is released or lost, or at once if it was. For the recipe that acquired the lock, on the loop.
     *
     * @hidden
     */
    public void atEnd(Runnable task) {
        atEnd = task;
        if (isObserved) {
            task.run();
        }
    }

    /**
     * Releases the lock while it is unknown whether it is still held. The listeners of {@link #onLost} are called, as after a
     * loss. Does nothing if the lock was released or lost before.
     */
    public void giveUp() {
        isAttended = true;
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
     * Ends this hold for the program as a loss does, because its client closes. The cell keeps the lock, so that the work can stop. On the loop.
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
     * Calls {@link #release} and waits up to 10 s for it, but not on an event loop.
     *
     * @throws LockServiceException with the code {@code lock-lost} if the lock was lost or its lease has run out, and the program has not
     *     looked: neither this object nor {@link Session#isSafe} has told it so, it has no listener here or at the session, and no call
     *     of this client was refused for the {@link #sequencer}. A release, or the closing of the session or client, is no loss
     */
    @Override
    public void close() {
        LockServiceException unseen = isWatched() ? null : lossSoFar();
        if (unseen != null) {
            // The cell may be away, so a wait would only delay the news.
            release();
            throw unseen;
        }
        isAttended = true;
        ended = true;
        session.client().closing().close("the lock of " + name(), () -> released(GivingBack::done));
    }

    /** Whether the program knows of a loss, if there is one. */
    boolean isWatched() {
        // A transaction may have failed for another guard. After a true refusal, the loss shows within a lease.
        long noticedNanos = lostFor == null ? session.client().loop().nanoTime() : lostNanos;
        long earliestNanos = noticedNanos - TimeUnit.MILLISECONDS.toNanos(session.leaseMs());
        return isAttended
                || isTold
                || session.isLossKnown(sinceNanos)
                || session.client().refusedFences().wasRefusedSince(sequencer(), earliestNanos);
    }

    /** The error for work that has run until now; null if the lock is certainly held, or the program is releasing it. */
    @Nullable
    LockServiceException lossSoFar() {
        boolean isFine = ended || isInDoubt || session.state() == Session.State.SAFE;
        // Read last, because a loss sets it before it ends the hold.
        LockServiceException reason = lostFor;
        if (reason == null && isFine) {
            return null;
        }
        return new LockServiceException(
                "lock-lost",
                name() + " was lost while this program used it: "
                        + (reason == null ? "its lease has run out" : reason.detail()));
    }

    @Override
    public String toString() {
        return name() + " (" + mode().label() + ", token " + token() + (holds() ? ", held)" : ", not held)");
    }

    /** The grant is lost. The listeners are not called before {@link #tellLoss}, and not if this hold was released. */
    void lost(LockServiceException reason) {
        if (!ended) {
            lostNanos = session.client().loop().nanoTime();
            lostFor = reason;
            ended = true;
            loss.happened(reason);
            observeEnd(true);
        } else if (loss.isSo() && !isObserved) {
            // It was revoked.
            observeEnd(true);
        }
    }

    boolean isGoneFromCell() {
        return grant.isGone();
    }

    boolean mayBeReleased() {
        return !hasEnded() && !isInDoubt;
    }

    /** A transaction that releases this hold is about to be sent. Returns whether it needs a step in the cell for that. */
    boolean beginRelease(Future<Void> settled) {
        isInDoubt = true;
        return grant.beginRelease(settled);
    }

    /** The cell has executed that transaction's list with the release. */
    void finishRelease(boolean hadStep) {
        ended = true;
        if (!isObserved) {
            observeEnd(false);
            release = grant.removeHolder(this, hadStep);
        }
    }

    /** The cell has answered that transaction. Unless it has released this hold, the hold goes on. */
    void keep() {
        isInDoubt = false;
    }

    void tellLoss() {
        loss.tellAll();
    }

    private Future<Void> released(Function<GivingBack, Future<Void>> result) {
        if (!isObserved) {
            observeEnd(false);
            release = grant.removeHolder(this, false);
        }
        return release == null ? Future.succeededFuture() : result.apply(release);
    }

    private void observeEnd(boolean isLost) {
        isObserved = true;
        long heldNanos = session.client().loop().nanoTime() - sinceNanos;
        session.client().observers().tell(observer -> observer.lockEnded(name(), heldNanos, isLost));
        atEnd.run();
    }
}
