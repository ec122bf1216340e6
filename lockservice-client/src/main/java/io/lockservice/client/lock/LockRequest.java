package io.lockservice.client.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.TraceId;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Pending;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.SessionListener;
import io.lockservice.client.transport.Response;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lock. It waits in a series of polls that are short enough for any proxy. The cell keeps the queue entry
 * between them, and when its leader changes. All polls are one operation with one idempotency key, so that a packet that
 * arrives after the release cannot acquire the lock again.
 */
public final class LockRequest {
    private static final System.Logger LOG = System.getLogger(LockRequest.class.getName());
    private static final long LONG_TURN_MS = 10_000;

    /** How long the cell may take after the end of the wait to report who holds the lock. */
    private static final long ANSWER_MS = 500;

    private static final long MAX_POLL_MS = 20_000;
    private static final long QUICK_POLL_PAUSE_MS = 250;
    private static final int GRANTED = 200;

    /**
     * Codes that the cell returns only after it has looked at the lock. The request then has neither a queue entry nor the
     * lock.
     */
    private static final Set<ProblemCode> NOTHING_THERE =
            Set.of(ProblemCode.LOCK_HELD, ProblemCode.DEADLOCK, ProblemCode.NO_SUCH_NODE);

    private final DistributedLock locks;
    private final Session session;
    private final Loop loop;
    private final String name;
    private final LockOptions options;
    private Operation put;
    private final long startNanos;
    private final String key;
    private final Promise<HeldLock> promise = Promise.promise();
    private final Promise<Void> withdrawn = Promise.promise();
    private final SessionListener sessionEnd = new SessionEnd();
    private final Runnable turn = this::turnCame;
    private Future<HeldLock> held = promise.future();
    private long pollMs;
    private boolean hasPolled;
    private boolean polling;
    private boolean queued;
    private boolean mayBeLost;
    /**
     * Removes the queue entry or releases the lock that the cell has for this request; null if it has neither, as far as known.
     */
    private @Nullable Operation leftover;
    /** Whether a copy of the request may still be on its way to the cell, and could still acquire the lock. */
    private boolean isUnsettled;
    /** Whether the queue entry was removed after the outcome became unknown. */
    private boolean hasLeft;

    private boolean isOutageLogged;
    private int returning;
    private Loop.@Nullable Timer deadline;

    LockRequest(DistributedLock locks, String name, LockOptions options, Operation put) {
        this.locks = locks;
        this.session = locks.session();
        this.loop = session.client().loop();
        this.name = name;
        this.options = options;
        this.put = options.of(put);
        this.startNanos = loop.nanoTime();
        this.key = session.client().newIdempotencyKey();
    }

    /**
     * The lock once it is held. The session's lease is checked again when the cell's answer arrives.
     *
     * @return fails with {@link LockHeldException} if the lock was not free in time, with {@link SessionExpiredException} if
     *     the session ended, and with {@link CancellationException} after {@link #cancel}
     */
    public Future<HeldLock> held() {
        return held;
    }

    /**
     * Blocks an ordinary or a virtual thread until the lock is held. Fails like {@link #held}. If the thread is interrupted, the
     * request is cancelled, and a lock that was just granted is released.
     *
     * @throws IllegalStateException on a thread of Vert.x, which must not wait; the request is cancelled
     */
    public HeldLock await() throws InterruptedException {
        Pending<HeldLock> pending = new Pending<>(held, () -> {
            cancel();
            held.onSuccess(HeldLock::close);
        });
        return pending.await();
    }

    /**
     * Stops waiting for the lock. If the lock is held already, release it instead.
     *
     * @return completes when the cell has removed the queue entry. A copy of the request that reaches the cell later is
     *     cancelled as well
     */
    public Future<Void> cancel() {
        return loop.call(() -> {
            fail(new CancellationException("the request for " + name + " was cancelled"));
            return withdrawn.future();
        });
    }

    void begin() {
        held = loop.call(() -> {
            start();
            return promise.future();
        });
    }

    private void start() {
        String trace = loop.traceparent();
        put = trace == null ? put : put.header(TraceId.HEADER, trace);
        session.addListener(sessionEnd);
        if (promise.future().isComplete()) {
            return;
        }
        if (options.waitTime() != null) {
            if (options.waitTime().isZero() && locks.turns().isTaken(name)) {
                withdrawn.tryComplete();
                fail(new LockHeldException("this session already holds or waits for " + name, List.of(), 0));
                return;
            }
            deadline = loop.after(options.waitTime().toMillis(), this::timeIsOver);
        } else if (locks.turns().isOf(name, options.actor())) {
            withdrawn.tryComplete();
            fail(new LockServiceException(
                    ProblemCode.DEADLOCK.label(),
                    options.actor() + " has " + name + " already, and would wait for itself: release it first"));
            return;
        } else if (locks.turns().isTaken(name)) {
            deadline = loop.after(LONG_TURN_MS, this::turnTakesLong);
        }
        locks.turns().enter(name, options.actor(), turn);
    }

    private void timeIsOver() {
        boolean isLimited = options.waitTime() != null && !options.waitTime().isZero();
        if (queued && isLimited) {
            deadline = loop.after(ANSWER_MS, this::answerDidNotCome);
        } else if (!queued) {
            fail(new LockHeldException(
                    "this program held " + name + " in the same session for all of " + options.waitTime(),
                    List.of(),
                    0));
        }
    }

    /** The caller's waiting time is over, even if the cell has not answered. */
    private void answerDidNotCome() {
        fail(new LockHeldException(
                "the cell did not answer within " + options.waitTime() + " whether " + name + " is free",
                List.of(),
                0));
    }

    /**
     * Without an actor, the request may be waiting for a lock that its own caller holds. That cannot be detected, so log a
     * hint.
     */
    private void turnTakesLong() {
        if (!queued) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "a request for " + name
                            + " waits until another one of the same session releases it. If both belong to"
                            + " the same caller, it waits forever: release the lock before acquiring it again");
        }
    }

    private void turnCame() {
        queued = true;
        pollMs = pollMs(options.waitTime(), waitedMs());
        poll();
    }

    /** Makes all polls equally long, so that their requests are equal: an idempotency key stands for one request. */
    private static long pollMs(@Nullable Duration waitTime, long waitedMs) {
        if (waitTime == null) {
            return MAX_POLL_MS;
        }
        long leftMs = waitTime.toMillis() - waitedMs;
        long polls = (leftMs + MAX_POLL_MS - 1) / MAX_POLL_MS;
        return leftMs <= 0 ? 0 : (leftMs + polls - 1) / polls;
    }

    private void poll() {
        if (promise.future().isComplete() && !isUnsettled) {
            return;
        }
        polling = true;
        long sentNanos = loop.nanoTime();
        Operation asking = put.json(options.body(pollMs)).idempotencyKey(key).waiting(pollMs);
        Operation operation = hasPolled ? asking : asking.firstWithItsKey();
        hasPolled = true;
        session.execute(operation).onComplete((response, failure) -> {
            polling = false;
            JsonNode grant = response != null && response.status() == GRANTED ? response.json() : null;
            learn(response, grant, failure);
            if (promise.future().isComplete()) {
                giveBack();
            } else if (grant != null) {
                granted(grant);
            } else if (response != null) {
                stillQueued(sentNanos);
            } else if (failure != null) {
                refused(failure);
            }
        });
    }

    /** The cell remembers the request by its key: after it has answered one copy, the others change nothing. */
    private void learn(@Nullable Response response, @Nullable JsonNode grant, @Nullable Throwable failure) {
        if (response != null) {
            isUnsettled = false;
            isOutageLogged = false;
            leftover = grant != null
                    ? locks.releasing(name, grant.path("sequencer").asText())
                    : locks.leaving(name);
        } else if (failure instanceof OutcomeUnknownException) {
            isUnsettled = true;
        } else if (failure != null && Problems.isDefinite(failure)) {
            if (Problems.isCode(failure, NOTHING_THERE)) {
                leftover = null;
            } else if (isUnsettled && leftover == null) {
                // Refused before the cell looked at the lock, perhaps for lack of permission. An earlier copy may have
                // a queue entry.
                leftover = locks.leaving(name);
            }
            isUnsettled &= Problems.isBeforeLog(failure);
        }
    }

    private void granted(JsonNode grant) {
        HeldLock lock = HeldLock.granted(locks, name, options.mode(), grant, turn);
        if (session.isSafe()) {
            deliver(lock);
        } else {
            // The lease ran out while the answer was on its way.
            // Do not report the lock before the cell has confirmed the session.
            session.addListener(new SessionListener() {
                @Override
                public void safe(Session safe) {
                    safe.removeListener(this);
                    if (!promise.future().isComplete()) {
                        deliver(lock);
                    }
                }
            });
        }
    }

    private void deliver(HeldLock lock) {
        session.removeListener(sessionEnd);
        stopDeadline();
        lock.watch(mayBeLost);
        withdrawn.tryComplete();
        promise.complete(lock);
    }

    private void stillQueued(long sentNanos) {
        if (isWaitOver()) {
            askWhoHolds();
        } else if (TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sentNanos) < pollMs / 2) {
            loop.after(QUICK_POLL_PAUSE_MS, this::poll);
        } else {
            poll();
        }
    }

    private void askWhoHolds() {
        Operation question = Operation.get(DistributedLock.path(name));
        session.execute(question)
                .map(Response::json)
                .otherwise(MissingNode.getInstance())
                .onSuccess(lock -> {
                    List<Reply.Holder> holders = Problems.holders(lock.path("holders"));
                    int waiters = lock.path("waiters").size();
                    fail(new LockHeldException(name + " was still held after " + waitedMs() + " ms", holders, waiters));
                });
    }

    private void refused(Throwable failure) {
        if (failure instanceof SessionExpiredException) {
            promiseFailed(failure);
            leave();
        } else if (!Problems.isDefinite(failure) && pollMs > 0 && !isWaitOver()) {
            logOutage(failure);
            poll();
        } else {
            fail(failure);
        }
    }

    /** A caller that waits without a limit gets no other hint of an outage. Logs it once until the cell answers again. */
    private void logOutage(Throwable failure) {
        if (!isOutageLogged) {
            isOutageLogged = true;
            Throwable why = failure.getCause() == null ? failure : failure.getCause();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "still waiting for the lock of " + name + ", but the cell does not answer: " + why.getMessage());
        }
    }

    /** Fails the request, and gives back what the cell may have for it. */
    private void fail(Throwable why) {
        if (promise.future().isComplete()) {
            return;
        }
        promiseFailed(why);
        if (!queued) {
            locks.turns().leave(name, turn);
            withdrawn.tryComplete();
        } else {
            giveBack();
        }
    }

    private void promiseFailed(Throwable why) {
        session.removeListener(sessionEnd);
        stopDeadline();
        promise.tryFail(why);
    }

    /**
     * Gives back what the cell has for this request, but nothing else that the session may hold of this name. The request keeps
     * its turn until that is done: a late release would take the lock from the next request.
     */
    private void giveBack() {
        Operation known = leftover;
        if (polling) {
            // Ends the wait at the cell. What became of the request is known when the poll itself is answered.
            giveBack(locks.leaving(name));
        } else if (isUnsettled && !hasLeft) {
            // Remove the queue entry before repeating the request. Otherwise the repeated request would wait in the
            // queue again, and its answer would be lost again if a proxy does not wait that long.
            hasLeft = true;
            giveBack(locks.leaving(name));
        } else if (isUnsettled) {
            if (hasLeft) {
                withdrawn.tryComplete();
            }
            hasLeft = false;
            polling = true;
            loop.after(QUICK_POLL_PAUSE_MS, this::poll);
        } else if (known != null) {
            leftover = null;
            giveBack(known);
        } else if (returning == 0) {
            leave();
        }
    }

    private void giveBack(Operation operation) {
        returning++;
        locks.giveBackAtLast(operation).onComplete((done, failure) -> {
            returning--;
            if (!polling) {
                giveBack();
            }
        });
    }

    private void leave() {
        withdrawn.tryComplete();
        locks.turns().leave(name, turn);
    }

    private long waitedMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
    }

    private boolean isWaitOver() {
        return options.waitTime() != null && waitedMs() >= options.waitTime().toMillis();
    }

    private void stopDeadline() {
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
        }
    }

    private final class SessionEnd implements SessionListener {
        /** The loss of the lock may be reported before the answer that granted it arrives. */
        @Override
        public void event(Session from, Event event) {
            mayBeLost |= HeldLock.mayEnd(event, name);
        }

        @Override
        public void expired(Session over, SessionExpiredException reason) {
            if (queued) {
                promiseFailed(reason);
                leave();
            } else {
                fail(reason);
            }
        }
    }
}
