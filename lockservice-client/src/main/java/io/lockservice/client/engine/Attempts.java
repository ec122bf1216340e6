package io.lockservice.client.engine;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Problems;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.internal.libraries.LibraryException;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.Push;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one operation, one after the other, all with the same idempotency key. Confined to the loop.
 *
 * <p>Only an answer from the cell is final, see {@link Verdict} and {@link OwnCell}. After any other outcome the operation is retried at another
 * replica: at once until every replica was tried, then after growing pauses, until the deadline. Time during which the machine
 * was suspended counts towards the deadline.
 *
 * <p>A 401 is final only when every replica was asked, because a new token reaches one before the others. If the client gets new
 * tokens and was accepted before, it goes on until the deadline, each time with its latest token.
 */
public final class Attempts {
    /** The code of a call that failed because the client was closed. */
    public static final String CLIENT_CLOSED = Finality.CLIENT_CLOSED;

    private static final System.Logger LOG = System.getLogger(Attempts.class.getName());
    private static final int UNAUTHORIZED = 401;
    private static final long LAST_MOMENT_MS = 20;

    /** After a busy replica has refused a write, an attempt with less time would only risk that its outcome is unknown. */
    private static final long SHORTEST_WRITE_MS = 250;

    private static final int ACCEPTED = 202;

    private final Failover failover;
    private final Operation operation;
    private final @Nullable String key;
    private final Map<String, String> headers;
    private final Promise<Failover.Answered> promise = Promise.promise();
    private final @Nullable Push push;
    private final Backoff pauses;
    private final long startNanos;
    private final long firstSentNanos;
    private final long deadlineNanos;
    private @Nullable Address lastFailed;
    private int tried;
    private boolean mayBeDone;
    private boolean isKeySpent;

    /** Whether a replica has said that it knows no leader. That tells more than the silence of the replicas that are down. */
    private boolean hasNoLeader;

    private @Nullable Throwable lastFailure;
    private Loop.@Nullable Timer timer;

    /** The latest 401, unless a replica has accepted the client since. */
    private @Nullable RefusedIdentity refusedIdentity;

    /** {@code asked} are the replicas that were asked since the first 401. */
    private record RefusedIdentity(LockServiceException refusal, Set<Address> asked) {}

    Attempts(
            Failover failover,
            Operation operation,
            @Nullable String key,
            Map<String, String> headers,
            long deadlineNanos,
            @Nullable Consumer<Response> interim) {
        this.push = interim == null
                ? null
                : new Push(reply -> failover.loop().answer(() -> interim.accept(reply)), promise.future());
        this.failover = failover;
        this.operation = operation;
        this.key = key;
        this.headers = headers;
        this.pauses = failover.pauses(operation);
        this.startNanos = failover.loop().elapsedNanos();
        Long earlierNanos = operation.timing().firstSentNanos();
        this.firstSentNanos = earlierNanos == null ? startNanos : earlierNanos;
        this.mayBeDone = earlierNanos != null;
        this.deadlineNanos = deadlineNanos;
    }

    /**
     * The cell's answer. Fails as {@link io.lockservice.client.LockServiceClient#execute} describes, or with the reason given
     * to {@link #cancel}.
     */
    public Future<Failover.Answered> future() {
        return promise.future();
    }

    /**
     * The idempotency key if no attempt of this operation can reach the cell any more, else null. The cell need not remember the
     * outcome of such a key.
     */
    @Nullable
    String spentKey() {
        return isKeySpent ? key : null;
    }

    /** The number of attempts after the first. */
    int retries() {
        return Math.max(0, tried - 1);
    }

    /** When the operation started, by {@link Loop#elapsedNanos}. */
    long startNanos() {
        return startNanos;
    }

    /** Stops retrying and fails the future with {@code why}. The cell may still execute an attempt that was already sent. */
    public void cancel(RuntimeException why) {
        stopTimer();
        promise.tryFail(why);
    }

    /** Fails the operation because the client was closed. */
    void clientClosed() {
        stopTimer();
        refusedIdentity = null;
        lastFailure = new IllegalStateException("this client was closed");
        if (tried > 0 && operation.isWrite() && key != null) {
            mayBeDone = true;
            giveUp();
        } else {
            // A definite failure. Otherwise callers that retry until the outcome is known would never stop.
            promise.tryFail(new LockServiceException(CLIENT_CLOSED, "not executed: this client was closed"));
        }
    }

    void begin() {
        send();
    }

    private void next(long atLeastMs) {
        long nowNanos = failover.loop().elapsedNanos();
        long leftMs = leftMs(nowNanos);
        int beyondFirstRound = tried - failover.endpoints().size() + 1;
        long pauseMs = Math.max(
                failover.endpoints().choose(nowNanos, lastFailed).waitMs(),
                pauses.delayMs(Math.max(0, beyondFirstRound)));
        pauseMs = Math.max(atLeastMs, failover.cell().pauseMs(pauses.cap(pauseMs)));
        boolean isTooLate = atLeastMs > 0 && isDoneOnce() && !mayBeDone && leftMs / 2 < SHORTEST_WRITE_MS;
        if (leftMs <= LAST_MOMENT_MS || operation.timing().once()) {
            giveUp();
        } else if (unasked() != null) {
            send();
        } else if (refusedIdentity != null && !waitsForIdentity()) {
            giveUp();
        } else if (isTooLate) {
            // A caller that tries again at once must still have paused.
            timer = failover.loop().after(Math.min(pauseMs, leftMs), this::giveUp);
        } else if (pauseMs > 0) {
            // Wait at most half of the time left, so that there is always a last attempt before the deadline.
            timer = failover.loop().after(Math.min(pauseMs, leftMs / 2), this::send);
        } else {
            send();
        }
    }

    /** The next replica to ask after a 401; null if there was none, or if all were asked. */
    private @Nullable Address unasked() {
        return refusedIdentity == null ? null : failover.endpoints().otherThan(refusedIdentity.asked());
    }

    /** A caller that repeats a write to learn its outcome would only ask again, without a pause. */
    private boolean waitsForIdentity() {
        return failover.retries().expectsToken() || operation.timing().firstSentNanos() != null;
    }

    private void send() {
        timer = null;
        if (promise.future().isComplete()) {
            return;
        }
        long sentNanos = failover.loop().elapsedNanos();
        long leftMs = leftMs(sentNanos);
        if (leftMs <= 0) {
            giveUp();
            return;
        }
        tried++;
        int attempt = tried;
        long timeoutMs = Math.min(
                leftMs, failover.attemptMs(operation) + operation.timing().waitMs());
        Address unasked = unasked();
        Address address = unasked != null
                ? unasked
                : failover.cell()
                        .choose(failover.endpoints()
                                .choose(sentNanos, lastFailed)
                                .address());
        if (refusedIdentity != null) {
            refusedIdentity.asked().add(address);
        }
        timer = failover.loop().after(timeoutMs, () -> failed(attempt, address, sentNanos, late(address, timeoutMs)));
        Call call = failover.call(address, operation.timing().lane(), operation, headers, timeoutMs, push);
        failover.transport().send(call).onComplete((response, failure) -> {
            if (response != null) {
                failover.loop().answer(() -> answered(attempt, address, sentNanos, response));
            } else if (failure != null) {
                failover.loop().execute(() -> failed(attempt, address, sentNanos, failure));
            }
        });
    }

    /** The time left. A write that may have been executed is not retried once the cell may have forgotten its key. */
    private long leftMs(long nowNanos) {
        long leftNanos = deadlineNanos - nowNanos;
        return Loop.ceilMs(mayBeDone && isDoneOnce() ? Math.min(leftNanos, repeatableNanos(nowNanos)) : leftNanos);
    }

    private long repeatableNanos(long nowNanos) {
        return firstSentNanos + Operation.REPEATABLE.toNanos() - nowNanos;
    }

    private boolean isDoneOnce() {
        return operation.isWrite() && key != null;
    }

    /** A final answer to an earlier attempt that timed out counts as well, because all attempts are the same operation. */
    private void answered(int attempt, Address address, long sentNanos, Response response) {
        Verdict verdict = response.verdict(operation.path());
        if (verdict == Verdict.NOT_THE_CELL) {
            // Not a replica, but a proxy for example. Its Retry-After counts only after every replica was tried.
            boolean isLast = tried >= failover.endpoints().size();
            failed(
                    attempt,
                    address,
                    sentNanos,
                    Verdict.notTheCell(address, response),
                    isLast ? retryAfterMs(response) : 0);
            return;
        }
        LockServiceException otherCell = failover.cell().judge(address, response);
        if (otherCell != null) {
            if (attempt == tried && !promise.future().isComplete()) {
                stopTimer();
                // An attempt from before the client knew an id has run there.
                mayBeDone |= !response.refusesCellId();
                lastFailure = otherCell;
                blame(address, sentNanos);
                next(0);
            }
            return;
        }
        failover.saw(response);
        boolean isNotAReplica = response.status() == UNAUTHORIZED;
        boolean isFinal = !isNotAReplica && (verdict == Verdict.DONE || verdict == Verdict.REFUSED);
        if (isFinal) {
            failover.retries().identityAccepted();
            failover.endpoints().succeeded(address);
        }
        if (promise.future().isComplete() || (attempt != tried && !isFinal)) {
            return;
        }
        stopTimer();
        if (isNotAReplica) {
            // The credentials became invalid while the write waited at the replica.
            mayBeDone |= response.header("Lockservice-Outcome") != null;
            identityRefused(address, sentNanos, Problems.of(response));
            return;
        }
        refusedIdentity = null;
        if (verdict == Verdict.DONE) {
            // A wait for a lock continues with the same key.
            isKeySpent = isOnlyAttempt(response) && response.status() != ACCEPTED;
            promise.complete(new Failover.Answered(response, startNanos, sentNanos));
        } else if (isFinal) {
            refused(address, response);
        } else {
            mayBeDone |= verdict != Verdict.BUSY;
            lastFailure = Problems.of(response);
            hasNoLeader |= Problems.isCode(lastFailure, ProblemCode.NO_LEADER);
            blame(address, sentNanos);
            next(verdict == Verdict.BUSY && !hasOthersToAsk(response) ? retryAfterMs(response) : 0);
        }
    }

    private void identityRefused(Address address, long sentNanos, LockServiceException refusal) {
        refusedIdentity =
                new RefusedIdentity(refusal, refusedIdentity == null ? new HashSet<>() : refusedIdentity.asked());
        refusedIdentity.asked().add(address);
        failover.retries().identityRefused(refusal);
        if (failover.retries().wasAccepted()) {
            failover.retries().report(LOG, address + " no longer accepts this client", refusal, 1);
        }
        blame(address, sentNanos);
        next(0);
    }

    /** A refusal says nothing of earlier attempts if it came before the log, or so late that the cell may have forgotten the key. */
    private void refused(Address address, Response response) {
        boolean isInDoubt = mayBeDone && isDoneOnce();
        LockServiceException refusal = isInDoubt ? Problems.afterUnknownAttempt(response) : Problems.of(response);
        boolean isBeforeLog = Finality.of(refusal).isBeforeLog();
        isKeySpent = isOnlyAttempt(response) && !isBeforeLog;
        lastFailure = refusal;
        if (!isInDoubt || (!isBeforeLog && repeatableNanos(failover.loop().elapsedNanos()) > 0)) {
            promise.fail(refusal);
        } else if (operation.timing().firstSentNanos() == null) {
            giveUp();
        } else {
            // The caller repeats a write to learn its outcome. It would only ask again, without a pause.
            lastFailed = address;
            next(retryAfterMs(response));
        }
    }

    /** A proxy may repeat an HTTP request at another replica while the original still waits. It cannot do so in a channel. */
    private boolean isOnlyAttempt(Response answer) {
        return tried == 1 && answer.isWhole() && (operation.key() == null || operation.isKeyNew());
    }

    /** A replica that has too many connections closes this one. Others may have fewer, so they need not wait. */
    private boolean hasOthersToAsk(Response response) {
        return "close".equalsIgnoreCase(response.header("Connection"))
                && tried < failover.endpoints().size();
    }

    private static long retryAfterMs(Response response) {
        return TimeUnit.SECONDS.toMillis(Math.max(0, response.number("Retry-After", 0)));
    }

    private void failed(int attempt, Address address, long sentNanos, Throwable failure) {
        failed(attempt, address, sentNanos, failure, 0);
    }

    private void failed(int attempt, Address address, long sentNanos, Throwable failure, long atLeastMs) {
        if (attempt != tried || promise.future().isComplete()) {
            return;
        }
        stopTimer();
        mayBeDone |= !(failure instanceof NotSentException);
        LibraryException unfit = Libraries.explanationOf(failure);
        if (unfit != null) {
            // No other replica helps.
            lastFailure = unfit;
            giveUp();
            return;
        }
        // Keep the previous failure if this attempt only ran out of the call's time. The previous failure tells the
        // caller more.
        boolean isCutShort =
                failure instanceof TimeoutException && leftMs(failover.loop().elapsedNanos()) <= 0;
        lastFailure = isCutShort && lastFailure != null ? lastFailure : failure;
        blame(address, sentNanos);
        next(atLeastMs);
    }

    private void blame(Address address, long sentNanos) {
        lastFailed = address;
        failover.blame(address, sentNanos);
    }

    private void giveUp() {
        if (refusedIdentity != null) {
            lastFailure = refusedIdentity.refusal();
        }
        String tries = " after " + tried + (tried == 1 ? " attempt" : " attempts") + "; the last: "
                + (lastFailure == null ? "none" : lastFailure.getMessage());
        if (mayBeDone && operation.isWrite() && key != null) {
            boolean isKept = repeatableNanos(failover.loop().elapsedNanos()) > 0;
            promise.tryFail(new OutcomeUnknownException(
                    "no answer" + tries + ". It may have been executed: "
                            + (isKept
                                    ? "repeat it soon with the same key to find out"
                                    : "read the current state, because the cell may no longer remember the outcome"),
                    key,
                    firstSentNanos,
                    lastFailure));
        } else if (refusedIdentity != null) {
            promise.tryFail(refusedIdentity.refusal());
        } else {
            String code = lastFailure instanceof LockServiceException refusal
                    ? refusal.code()
                    : hasNoLeader ? ProblemCode.NO_LEADER.label() : "unreachable";
            promise.tryFail(new NoLeaderException(code, "not executed" + tries + ". Try again later", lastFailure));
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private static Throwable late(Address address, long timeoutMs) {
        return new TimeoutException(address + " did not answer within " + timeoutMs + " ms");
    }
}
