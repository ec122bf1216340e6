package io.lockservice.client.internal.lock;

import io.lockservice.SessionExpiredException;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.Session;
import io.lockservice.client.SessionListener;
import io.lockservice.client.calls.Finality;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.RetryLog;
import io.lockservice.client.internal.session.SessionKeeper;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.PendingLock;
import io.lockservice.client.lock.WaitResult;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.time.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a lock until it is granted or the time limit has passed, and retries after temporary errors.
 *
 * <p>A {@link PendingLock} fails when its session ends, so this class then starts a new request in the next session. It must be used only
 * on the client's event loop.
 */
public final class LockWait {
    private static final long CHECK_INTERVAL_MS = 100;

    private final Loop loop;
    private final Retries retries;
    private final SessionKeeper sessions;
    private final LockTarget target;
    private final @Nullable Duration limit;
    private final System.Logger log;
    private final long startNanos;
    private final Promise<WaitResult> result = Promise.promise();
    private @Nullable PendingLock request;
    private int failureCount;

    /** How long the wait has continued after its limit. */
    private long overdueMs;

    /** Creates a wait that has not started yet. A {@code limit} of null means that it waits indefinitely. */
    public LockWait(SessionKeeper sessions, LockTarget target, @Nullable Duration limit, System.Logger log) {
        this.loop = sessions.client().loop();
        this.retries = sessions.client().retries();
        this.sessions = sessions;
        this.target = target;
        this.limit = limit == null ? null : Checked.wait(limit);
        this.log = log;
        this.startNanos = loop.nanoTime();
    }

    /**
     * Starts the wait. The result is {@code Granted} or {@code Busy}. If the cell does not respond in time, the future fails with an
     * {@link UnavailableException}. A client that has never reached its cell does not retry, because its settings may be wrong.
     */
    public Future<WaitResult> begin() {
        if (limit != null) {
            Loop.Timer timer = loop.after(
                    limit.toMillis(), () -> checkForOutage(retries.connection().responseCount(), 0));
            result.future().onComplete((_, _) -> timer.cancel());
        }
        attempt();
        return result.future();
    }

    /** Fails the wait with {@code cause}, unless it has already ended. The future completes when the cell has removed the queue entry. */
    public Future<Void> cancel(Throwable cause) {
        PendingLock last = request;
        return result.tryFail(cause) && last != null ? last.cancel() : Future.succeededFuture();
    }

    /** Opens a session if necessary, waits until its lease is long enough, and requests the lock in that session. */
    private void attempt() {
        if (!isDone()) {
            sessions.current()
                    .compose(this::awaitUsableLease)
                    .compose(this::sendRequest)
                    .onComplete(this::onResult, this::onFailure);
        }
    }

    /**
     * Waits until the session's remaining lease is longer than the stop margin. The stop margin is the time that a holder gets to stop its
     * work before the lease ends. With a shorter lease, the holder would have to stop as soon as it received the lock.
     */
    private Future<Session> awaitUsableLease(Session session) {
        if (isDone() || hasTimeToStop(session) || session.state() == Session.State.EXPIRED) {
            return Future.succeededFuture(session);
        }
        Promise<Session> usable = Promise.promise();
        SessionListener listener = new SessionListener() {
            @Override
            public void renewed(Session same) {
                if (hasTimeToStop(session)) {
                    usable.tryComplete(session);
                }
            }

            @Override
            public void expired(Session same, SessionExpiredException reason) {
                usable.tryFail(reason);
            }
        };
        result.future().onComplete(_ -> usable.tryComplete(session));
        session.addListener(listener);
        return usable.future().andThen(_ -> session.removeListener(listener));
    }

    private boolean hasTimeToStop(Session session) {
        return session.remainingMs() > target.stopMarginMs().applyAsLong(session.leaseMs());
    }

    private Future<WaitResult> sendRequest(Session session) {
        if (isDone()) {
            return result.future();
        }
        PendingLock started = target.request().apply(session, timeLeft());
        request = started;
        // Queued means that the request timed out inside this client, behind an earlier request of the same session,
        // and never reached the cell. That does not prove that the lock is busy, because an outage may have delayed the
        // earlier request. Ask the cell before reporting the lock as busy.
        return started.result()
                .compose(outcome -> outcome instanceof WaitResult.Queued queued
                        ? WaitResult.fetchBusy(session, queued.name(), queued.detail())
                        : Future.succeededFuture(outcome));
    }

    /** Completes the wait, unless the grant is unusable. A grant that leaves the holder no time to stop is released and requested again. */
    private void onResult(WaitResult outcome) {
        request = null;
        switch (outcome) {
            case WaitResult.Granted granted -> {
                if (!areUsable(granted.locks()) || !result.tryComplete(granted)) {
                    Future.join(granted.locks().stream().map(HeldLock::release).toList())
                            .onComplete(_ -> attempt());
                }
            }
            // The time limit passed before the cell responded. Ask again, this time without waiting in the lock's
            // queue. If the cell still does not respond, checkForOutage ends the wait.
            case WaitResult.NoResponse _ -> attempt();
            case WaitResult.Busy _, WaitResult.Queued _ -> result.tryComplete(outcome);
        }
    }

    private boolean areUsable(List<HeldLock> locks) {
        for (HeldLock lock : locks) {
            if (lock.isOver() || !hasTimeToStop(lock.session())) {
                return false;
            }
        }
        return true;
    }

    /** Schedules another attempt if the error is temporary, and otherwise fails the wait. */
    private void onFailure(Throwable failure) {
        request = null;
        if (isDone()) {
            return;
        }
        if (failure instanceof SessionExpiredException && !sessions.replaces()) {
            result.fail(failure);
        } else if (hasLostQueueEntry(failure)) {
            target.notifyRetry(failure);
            loop.after(retries.pauseMs(failureCount++), this::attempt);
        } else if (shouldRetry(failure)) {
            failureCount++;
            if (!target.notifyRetry(failure)) {
                retries.report(log, "still waiting for " + target.name(), failure, failureCount);
            }
            Duration left = timeLeft();
            loop.after(
                    Math.min(retries.pauseMs(failureCount), left == null ? Long.MAX_VALUE : left.toMillis() + 1),
                    this::attempt);
        } else if (failure instanceof UnknownOutcomeException unknown) {
            // The cell may have granted the lock, but the failed request releases any such grant. The caller can
            // therefore be told that the lock was not acquired.
            Throwable last = unknown.getCause();
            boolean isUnauthenticated = last != null && Finality.of(last) == Finality.UNAUTHENTICATED;
            result.fail(isUnauthenticated ? last : unavailable(RetryLog.lastAttempt(unknown), unknown));
        } else {
            result.fail(failure);
        }
    }

    /**
     * Runs periodically after the time limit, and cancels the wait if the cell has stopped responding. If the cell is slow but still
     * responds to this client, it gets up to one more operation timeout to say whether the lock is free.
     *
     * <p>This method measures time by adding up its check intervals instead of reading the clock. A pause of this process therefore does
     * not count as time in which the cell was silent.
     *
     * @param responsesBefore the number of responses that the client had received at the previous check
     * @param silentMs how long that number has stayed the same
     */
    private void checkForOutage(long responsesBefore, long silentMs) {
        long responses = retries.connection().responseCount();
        boolean isSilent =
                responses == responsesBefore && silentMs >= retries.connection().outageTimeoutMs();
        if (isSilent || overdueMs >= Math.max(retries.connection().outageTimeoutMs(), retries.operationTimeoutMs())) {
            Throwable cause = retries.connection().outage();
            String last = cause == null ? "" : "; the last attempt: " + cause.getMessage();
            cancel(unavailable(
                    "the cell did not respond in time" + last
                            + retries.connection().authenticationHint(),
                    cause));
        } else if (!isDone()) {
            overdueMs += CHECK_INTERVAL_MS;
            loop.after(
                    CHECK_INTERVAL_MS,
                    () -> checkForOutage(responses, (responses == responsesBefore ? silentMs : 0) + CHECK_INTERVAL_MS));
        }
    }

    private UnavailableException unavailable(String detail, @Nullable Throwable cause) {
        return new UnavailableException(
                "unreachable", target.name() + " was not acquired: " + detail + ". Try again later", cause);
    }

    /** Returns whether the session has expired or the lock's node was deleted. The next attempt creates a new session or node. */
    private static boolean hasLostQueueEntry(Throwable failure) {
        return failure instanceof SessionExpiredException expired
                ? !expired.closedHere()
                : Problems.isCode(failure, ProblemCode.NO_SUCH_NODE);
    }

    private boolean shouldRetry(Throwable failure) {
        return !Duration.ZERO.equals(timeLeft()) && retries.connection().wasAccepted() && retries.isTemporary(failure);
    }

    /** Returns the time until the limit, or null if the wait has no limit. */
    private @Nullable Duration timeLeft() {
        return limit == null ? null : Checked.wait(limit.minusNanos(loop.nanoTime() - startNanos));
    }

    private boolean isDone() {
        return result.future().isComplete();
    }
}
