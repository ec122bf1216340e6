package io.lockservice.client.service;

import io.lockservice.LockService;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockHeldException;
import io.lockservice.client.Loop;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Pending;
import io.lockservice.client.Problems;
import io.lockservice.client.Session;
import io.lockservice.client.SessionExpiredException;
import io.lockservice.client.calls.LockApi;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.lock.LockRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A wait for a lock. A {@link LockRequest} ends with its session, so this makes another one in the next session. Confined to the loop. */
final class LockWait implements Resource {
    private static final System.Logger LOG = PlainLog.of(LockService.class);
    private static final Set<ProblemCode> FULL = Set.of(ProblemCode.QUOTA_EXCEEDED, ProblemCode.STORAGE_FULL);

    private final Locks locks;
    private final Loop loop;
    private final Retries retries;
    private final String name;
    private final LockOptions options;
    private final boolean isCandidate;
    private final long startNanos;
    private final Promise<ClientHold> held = Promise.promise();
    private @Nullable LockRequest request;
    private int failures;
    private boolean isLastTry;

    /** A candidate also waits for a cell that the client has never reached. */
    LockWait(Locks locks, String name, LockOptions options, boolean isCandidate) {
        this.locks = locks;
        this.loop = locks.calls().loop;
        this.retries = locks.calls().client.retries();
        this.name = name;
        this.options = options;
        this.isCandidate = isCandidate;
        this.startNanos = loop.nanoTime();
    }

    Pending<ClientHold> begin() {
        locks.calls().keep(this);
        held.future().onComplete(ignored -> locks.calls().forget(this));
        ask();
        return new Pending<>(held.future(), this::end);
    }

    @Override
    public Future<Void> end() {
        LockRequest last = request;
        // The request is withdrawn in the background. The end of the session removes it too.
        if (held.tryFail(Failures.closed()) && last != null) {
            last.abandon();
        }
        return Future.succeededFuture();
    }

    private void ask() {
        if (!isOver()) {
            locks.sessions().current().compose(this::request).onComplete(this::granted, this::failed);
        }
    }

    private Future<HeldLock> request(Session session) {
        if (isOver()) {
            return Future.failedFuture(Failures.closed());
        }
        Duration left = timeLeft();
        LockRequest begun =
                DistributedLock.of(session).request(name, left == null ? options : options.waitAtMost(left));
        request = begun;
        return begun.held();
    }

    private void granted(HeldLock lock) {
        request = null;
        ClientHold hold = new ClientHold(locks.calls(), name, lock, options.lockDelayMs());
        if (isOver() || !hold.watch()) {
            hold.end();
            failed(new NoLeaderException("in-jeopardy", name + " was granted when its lease had almost ended", null));
        } else {
            held.complete(hold);
        }
    }

    private void failed(Throwable failure) {
        request = null;
        if (isOver()) {
            return;
        }
        if (goesOn(failure)) {
            retries.report(LOG, "still waiting for " + name, failure, ++failures);
            loop.after(retries.pauseMs(failures), this::ask);
        } else if (failure instanceof OutcomeUnknownException unknown) {
            // The client releases whatever the cell may have granted.
            held.fail(new NoLeaderException("unreachable", name + " was not acquired: " + unknown.detail(), unknown));
        } else if (failure instanceof LockHeldException busy && busy.holders().isEmpty() && !isLastTry) {
            tryOnceMore();
        } else {
            held.fail(failure);
        }
    }

    /** The wait may have ended without any answer. An outage or a slow line must not pass for another holder. */
    private void tryOnceMore() {
        isLastTry = true;
        locks.calls().client.call(LockApi.getLock(name)).future().onComplete(asked -> {
            if (asked.cause() instanceof NoLeaderException away) {
                held.tryFail(away);
            } else {
                // The holder in that answer may be the request that was just withdrawn.
                ask();
            }
        });
    }

    private boolean goesOn(Throwable failure) {
        if (failure instanceof SessionExpiredException over) {
            return !over.closedHere();
        }
        Duration left = timeLeft();
        return (left == null || left.compareTo(Duration.ZERO) > 0)
                && (isCandidate || retries.wasAccepted())
                && (retries.goesOn(failure) || Problems.isCode(failure, FULL));
    }

    /** Null if the wait has no limit. */
    private @Nullable Duration timeLeft() {
        Duration wait = options.waitTime();
        return wait == null ? null : wait.minusNanos(loop.nanoTime() - startNanos);
    }

    private boolean isOver() {
        return held.future().isComplete();
    }
}
