package io.lockservice.client.lock;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.TraceId;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.SessionListener;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.log.PlainLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A request for a lock. It waits in a series of polls that are short enough for any proxy. The cell keeps the queue entry
 * between them, and when its leader changes.
 *
 * <table>
 * <caption>States of a request</caption>
 * <tr><th>from</th><th>event</th><th>to</th></tr>
 * <tr><td>IN_LINE</td><td>earlier requests of the session for this name have ended</td><td>ASKING</td></tr>
 * <tr><td>IN_LINE</td><td>it may read together with an earlier request</td><td>DELIVERED</td></tr>
 * <tr><td>IN_LINE</td><td>cancelled, or its time is over</td><td>ENDED</td></tr>
 * <tr><td>ASKING</td><td>still queued; no answer; a temporary refusal; its queue entry was removed</td><td>ASKING</td></tr>
 * <tr><td>ASKING</td><td>granted, and the session is safe</td><td>DELIVERED</td></tr>
 * <tr><td>ASKING</td><td>granted in jeopardy</td><td>UNCONFIRMED</td></tr>
 * <tr><td>UNCONFIRMED</td><td>the session is safe again</td><td>DELIVERED</td></tr>
 * <tr><td>ASKING, UNCONFIRMED</td><td>cancelled, refused, or its time is over</td><td>WITHDRAWING</td></tr>
 * <tr><td>WITHDRAWING</td><td>the cell has nothing of it, and no attempt is in flight</td><td>ENDED</td></tr>
 * <tr><td>IN_LINE, ASKING, UNCONFIRMED</td><td>the session ends</td><td>ENDED</td></tr>
 * </table>
 */
public final class LockRequest extends PendingLock {
    private static final System.Logger LOG = PlainLog.of(LockRequest.class);

    private static final long LONG_LOCAL_WAIT_MS = 10_000;

    /** How long the cell may take after the end of the wait to report who holds the lock. */
    private static final long ANSWER_MS = 500;

    private static final long MAX_POLL_MS = 20_000;
    private static final long QUICK_POLL_PAUSE_MS = 250;

    private enum State {
        IN_LINE,
        ASKING,
        UNCONFIRMED,
        DELIVERED,
        WITHDRAWING,
        ENDED
    }

    private final DistributedLock locks;
    private final Session session;
    private final Retries retries;
    private final String name;
    private final LockOptions options;
    private Operation put;
    private final Promise<Void> withdrawn = Promise.promise();
    private final SessionListener watcher = new Watcher();
    private final QueueEntry entry = new Entry();

    private State state = State.IN_LINE;
    private @Nullable AcquirePolls polls;
    private @Nullable SessionGrant grant;
    private long pollMs;
    private int failures;

    /** Whether the request is only tried before it waits. A poll may be queued in this client, also for a free lock. */
    private boolean isTriedFirst;

    /** The loss of the lock may be reported before the answer that granted it arrives. */
    private boolean mayBeLost;

    private Loop.@Nullable Timer deadline;

    LockRequest(DistributedLock locks, String name, LockOptions options, Operation put) {
        super(locks.session().client().loop());
        this.locks = locks;
        this.session = locks.session();
        this.retries = session.client().retries();
        this.name = name;
        this.options = options.forOneCall();
        this.put = put;
    }

    /**
     * Stops waiting for the lock. If the lock is held already, release it instead.
     *
     * @return completes when the cell has removed the queue entry. An attempt of the request that reaches the cell later is
     *     cancelled as well
     */
    @Override
    public Future<Void> cancel() {
        return loop.call(() -> {
            fail(new CancellationException("the request for " + name + " was cancelled"));
            return withdrawn.future();
        });
    }

    /**
     * Cancels the request, or releases what it was granted. Completes when the cell has nothing of it. For recipes.
     *
     * @hidden
     */
    public Future<Void> abandon() {
        Future<Void> cancelled = cancel();
        return held().compose(HeldLock::releaseAtLast, failure -> cancelled);
    }

    void begin() {
        begin(this::start);
    }

    private boolean isTry() {
        return options.waitTime() != null && options.waitTime().isZero();
    }

    private void start() {
        String trace = loop.traceparent();
        put = trace == null ? put : put.header(TraceId.HEADER, trace);
        session.addOwnListener(watcher);
        if (state == State.IN_LINE) {
            locks.queues().enter(name, entry);
        }
        Duration wait = options.waitTime();
        if (wait != null && !wait.isZero() && (state == State.IN_LINE || state == State.ASKING)) {
            deadline = loop.after(wait.toMillis(), this::timeIsOver);
        } else if (state == State.IN_LINE) {
            deadline = isTry()
                    ? loop.after(retries.operationTimeoutMs(), this::timeIsOver)
                    : loop.after(LONG_LOCAL_WAIT_MS, this::waitsLongLocally);
        }
    }

    private void timeIsOver() {
        if (state == State.IN_LINE) {
            fail(new LockHeldException(
                    "this program held " + name + " in the same session until the wait was over"
                            + retries.becauseOfIdentity(),
                    List.of(),
                    0));
        } else if (!isTry()) {
            deadline = loop.after(ANSWER_MS, this::answerDidNotCome);
        }
    }

    /** The caller's waiting time is over, even if the cell has not answered. */
    private void answerDidNotCome() {
        fail(new LockHeldException(
                "the cell did not answer within " + options.waitTime() + " whether " + name + " is free"
                        + retries.becauseOfIdentity(),
                List.of(),
                0));
    }

    /** Without an actor, the request may be waiting for a lock that its own caller holds. That cannot be detected, so log a hint. */
    private void waitsLongLocally() {
        if (state == State.IN_LINE) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "a request for " + name
                            + " waits until another one of the same session releases it. If both belong to"
                            + " the same caller, it waits forever: release the lock before acquiring it again");
        }
    }

    private void reachedHead() {
        state = State.ASKING;
        pollMs = pollMs(options.waitTime(), waitedMs());
        isTriedFirst = pollMs > 0 && polls == null && !session.client().hasRoomToWait();
        long askedMs = isTriedFirst ? 0 : pollMs;
        AcquirePolls begun = new AcquirePolls(
                locks,
                name,
                options.request(put, askedMs)
                        .with(first -> first.idempotencyKey(session.client().newIdempotencyKey())));
        polls = begun;
        poll(begun);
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

    private void poll(AcquirePolls with) {
        if (state != State.ASKING) {
            return;
        }
        long sentNanos = loop.nanoTime();
        with.next().onComplete((answer, failure) -> {
            if (state != State.ASKING) {
                return;
            }
            if (answer != null && answer.isPresent()) {
                granted(answer.get());
            } else if (answer != null) {
                stillQueued(with, sentNanos);
            } else if (failure != null) {
                failed(with, failure);
            }
        });
    }

    private void granted(LockApi.Grant answer) {
        grant = new SessionGrant(
                locks, name, options.mode(), answer, () -> locks.queues().leave(name, entry));
        state = State.UNCONFIRMED;
        deliverIfSafe();
    }

    /** The lease may have run out while the answer was in flight. Then the cell has to confirm the session first. */
    private void deliverIfSafe() {
        SessionGrant own = grant;
        if (state == State.UNCONFIRMED && own != null && session.state() == Session.State.SAFE) {
            share(own);
            own.watch(mayBeLost);
            locks.queues().granted(name);
        }
    }

    /** Gets the lock through its own grant, or that of another reader. */
    private void share(SessionGrant with) {
        stopWaiting(State.DELIVERED);
        HeldLock lock = with.addHolder(options.actor());
        withdrawn.tryComplete();
        promise.complete(lock);
    }

    private void stillQueued(AcquirePolls with, long sentNanos) {
        failures = 0;
        if (isWaitOver()) {
            askWhoHolds();
        } else if (TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sentNanos) < pollMs / 2) {
            loop.after(QUICK_POLL_PAUSE_MS, () -> poll(with));
        } else {
            poll(with);
        }
    }

    private void askWhoHolds() {
        session.call(LockApi.getLock(name))
                .future()
                .onComplete((lock, failure) -> fail(new LockHeldException(
                        name + " was still held when the wait was over",
                        lock == null ? List.of() : LockApi.offered(lock.holders()),
                        lock == null ? 0 : lock.waiters().size())));
    }

    /** A request that is in the cell's queue outlasts a full disk or a quota, too: it needs nothing more. */
    private void failed(AcquirePolls with, Throwable failure) {
        boolean mustWait = isTriedFirst
                && (failure instanceof LockHeldException || Problems.isCode(failure, ProblemCode.LOCK_DELAYED));
        if (pollMs > 0 && !isWaitOver() && (mustWait || with.hasLostPlace(failure))) {
            reachedHead();
            return;
        }
        boolean passes = retries.goesOn(failure)
                || (with.isQueued() && !Finality.of(failure).settles());
        if (!passes || pollMs == 0 || isWaitOver()) {
            fail(failure);
            return;
        }
        // A caller that waits without a limit gets no other hint of an outage.
        if (failures++ == 0) {
            retries.report(LOG, "still waiting for the lock of " + name + ", but the cell does not answer", failure, 1);
        }
        loop.after(retries.pauseMs(failures), () -> poll(with));
    }

    /**
     * Fails the request, and releases what the cell may have for it. The request stays at the head of the local queue until that is done: a late
     * release would take the lock from the next request.
     */
    private void fail(Throwable why) {
        if (state == State.DELIVERED || state == State.WITHDRAWING || state == State.ENDED) {
            return;
        }
        AcquirePolls sent = why instanceof SessionExpiredException ? null : polls;
        stopWaiting(State.WITHDRAWING);
        if (sent == null) {
            end();
        } else {
            sent.withdraw(withdrawn::tryComplete, this::end);
        }
        promise.tryFail(why);
    }

    private void end() {
        state = State.ENDED;
        locks.queues().leave(name, entry);
        withdrawn.tryComplete();
    }

    private void stopWaiting(State next) {
        state = next;
        session.removeListener(watcher);
        if (deadline != null) {
            deadline.cancel();
            deadline = null;
        }
    }

    private boolean isWaitOver() {
        return options.waitTime() != null && waitedMs() >= options.waitTime().toMillis();
    }

    private final class Entry implements QueueEntry {
        @Override
        public LockOptions options() {
            return options;
        }

        @Override
        public boolean isTry() {
            return LockRequest.this.isTry();
        }

        @Override
        public @Nullable SessionGrant grant() {
            return state == State.DELIVERED && grant != null && !grant.isOver() ? grant : null;
        }

        @Override
        public boolean isLeaving() {
            return state == State.WITHDRAWING || (state == State.DELIVERED && grant() == null);
        }

        @Override
        public boolean isOf(String actor) {
            SessionGrant now = grant();
            return !actor.isEmpty()
                    && !isLeaving()
                    && (now == null ? options.actor().equals(actor) : now.isHeldBy(actor));
        }

        @Override
        public void reachedHead() {
            LockRequest.this.reachedHead();
        }

        @Override
        public void share(SessionGrant with) {
            LockRequest.this.share(with);
        }

        @Override
        public void fail(Throwable why) {
            LockRequest.this.fail(why);
        }
    }

    private final class Watcher implements SessionListener {
        @Override
        public void event(Session from, Event event) {
            mayBeLost |= SessionGrant.mayEnd(event, name);
        }

        @Override
        public void safe(Session safe) {
            deliverIfSafe();
        }

        @Override
        public void expired(Session over, SessionExpiredException reason) {
            fail(reason);
        }
    }
}
