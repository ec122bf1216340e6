package io.lockservice.client.threadlock;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.Loop;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A thread's request for a lock, until the thread unlocks it or gives up. If the session expires while the thread waits, the
 * request continues with a new session. It counts as a user of the session all that time. Confined to the loop.
 */
final class ThreadLockRequest {
    private static final System.Logger LOG = PlainLog.of(ThreadLockRequest.class);

    private static final long TOKEN_PAUSE_MS = 500;

    private final ThreadLocks locks;
    private final Loop loop;
    private final String name;
    private final LockOptions options;
    private final WaitLimits limits;
    private final long startNanos;
    private final Promise<HeldLock> promise = Promise.promise();
    private @Nullable LockRequest request;
    private boolean usesSession;
    private boolean givenUp;

    ThreadLockRequest(ThreadLocks locks, String name, LockOptions options, WaitLimits limits) {
        this.locks = locks;
        this.loop = locks.loop();
        this.name = name;
        this.options = options;
        this.limits = limits;
        this.startNanos = loop.nanoTime();
    }

    /** Requests the lock. Completes when the lock is held. */
    Future<HeldLock> begin() {
        next();
        return promise.future();
    }

    /**
     * The thread no longer waits. Releases what the cell may have for it. A session that is being opened is kept for the next
     * request, unless {@code forGood} is set.
     */
    void giveUp(boolean forGood) {
        givenUp = true;
        LockRequest waiting = request;
        if (promise.future().succeeded()) {
            promise.future().result().release();
            end();
        } else if (waiting != null) {
            waiting.cancel().onComplete(done -> end());
        } else if (forGood) {
            end();
        }
    }

    boolean isOf(ThreadLocks owner) {
        return locks.equals(owner);
    }

    /** The thread neither holds the lock nor waits for it any more. */
    void end() {
        if (usesSession) {
            usesSession = false;
            locks.releaseSession();
        }
    }

    private void next() {
        boolean isJoining = locks.isOpeningSession();
        usesSession = true;
        locks.retainSession().onComplete((session, failure) -> {
            if (givenUp) {
                end();
            } else if (session != null) {
                request(session);
            } else if (failure != null && limits.isEndless() && isTokenLate(failure)) {
                end();
                loop.after(TOKEN_PAUSE_MS, () -> again(failure, true));
            } else if (failure != null) {
                // A request that joined an earlier attempt to open the session has not had its own full time yet.
                again(failure, Finality.of(failure) == Finality.UNANSWERED && (isJoining || !limits.isEndless()));
            }
        });
    }

    private boolean isTokenLate(Throwable failure) {
        return Finality.of(failure) == Finality.UNAUTHENTICATED
                && locks.retries().expectsToken();
    }

    private void request(Session session) {
        if (limits.lockNanos() == 0 && session.state() != Session.State.SAFE) {
            again(new LockHeldException("it is unknown who holds " + name, List.of(), 0), false);
            return;
        }
        LockRequest begun;
        try {
            begun = DistributedLock.of(session)
                    .request(name, limits.isEndless() ? options : options.waitAtMost(limits.lockWait(elapsedNanos())));
        } catch (RuntimeException e) {
            again(e, false);
            return;
        }
        request = begun;
        begun.held().onComplete((lock, failure) -> {
            request = null;
            if (lock != null && givenUp) {
                lock.release();
                end();
            } else if (lock != null) {
                lock.atEnd(this::end);
                locks.heldLocksByName().put(name, lock);
                promise.complete(lock);
            } else if (failure != null) {
                // The next request creates the node again, or gets a new session.
                again(
                        failure,
                        failure instanceof SessionExpiredException over
                                ? !over.closedHere() && locks.replacesExpiredSession()
                                : Problems.isCode(failure, ProblemCode.NO_SUCH_NODE));
            }
        });
    }

    private void again(Throwable failure, boolean isWorthIt) {
        end();
        if (isWorthIt && !givenUp && elapsedNanos() < limits.nanos()) {
            LOG.log(System.Logger.Level.DEBUG, "once more for " + name, failure);
            next();
        } else {
            promise.tryFail(failure);
        }
    }

    private long elapsedNanos() {
        return loop.nanoTime() - startNanos;
    }
}
