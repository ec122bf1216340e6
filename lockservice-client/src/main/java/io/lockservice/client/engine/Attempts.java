package io.lockservice.client.engine;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.NoLeaderException;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Problems;
import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.engine.OpenAttempts.Attempt;
import io.lockservice.client.internal.Finality;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.internal.libraries.LibraryException;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.NotSentException;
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
 * The attempts of one operation, all with the same idempotency key. The first final answer counts. Confined to the loop.
 *
 * <p>Only an answer from the cell is final, see {@link Verdict} and {@link OwnCell}. After any other outcome the operation is retried at another
 * replica: at once until every replica was tried, then after growing pauses, until the deadline. Time during which the machine
 * was suspended counts towards the deadline. A late attempt stays open while the next replica is asked, see {@link OpenAttempts}.
 * Such a hedge draws on the {@link Budget}, and so does a repeat after the cell was too busy.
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

    /** How long a call that trusts no replica lasts at least. Some callers try again without a pause. */
    private static final long UNTRUSTED_MS = 1_000;

    private static final int ACCEPTED = 202;

    private final Failover failover;
    private final Operation operation;
    private final @Nullable String key;
    private final Map<String, String> headers;
    private final Promise<Failover.Answered> promise = Promise.promise();
    private final Consumer<Response> interim;
    private final OpenAttempts open;
    private final Set<Address> untrusted = new HashSet<>();

    /** The addresses that have said that they know no leader, and may have other replicas behind them. */
    private final Set<Address> leaderless = new HashSet<>();

    private final Backoff pauses;
    private final String firstCellId;
    private final long startNanos;
    private final long firstSentNanos;
    private final long deadlineNanos;
    private Consumer<Failover.Answered> furtherAnswers = answered -> {};
    private @Nullable Attempt latest;
    private int tried;

    /** Whether an attempt that is no longer open may have been executed. */
    private boolean mayBeDone;

    private boolean isKeySpent;
    private boolean hasEndedLate;

    /** Null unless a further attempt waits for the budget. */
    private Budget.@Nullable Claim claim;

    /** Why a replica has got no answer from a leader. That tells more than the silence of the replicas that are down. */
    private String unanswered = "unreachable";

    private @Nullable Throwable lastFailure;
    private Loop.@Nullable Timer timer;

    /** How the operation ends unless an open attempt brings a final answer. Null while further attempts may be sent. */
    private @Nullable Runnable ending;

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
        this.interim = interim == null
                ? reply -> {}
                : reply -> failover.loop().answer(() -> {
                    if (!hasEndedLate) {
                        interim.accept(reply);
                    }
                });
        this.open = new OpenAttempts(failover, operation);
        this.failover = failover;
        this.operation = operation;
        this.key = key;
        this.headers = headers;
        this.pauses = failover.pauses(operation);
        this.firstCellId = failover.cellId();
        this.startNanos = failover.loop().elapsedNanos();
        Long earlierNanos = operation.timing().firstSentNanos();
        this.firstSentNanos = earlierNanos == null ? startNanos : earlierNanos;
        this.mayBeDone = earlierNanos != null;
        this.deadlineNanos = deadlineNanos;
        promise.future().onComplete(result -> {
            stopTimer();
            if (interim != null && result.failed() && !hasEndedLate) {
                open.abandon();
            }
        });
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

    /** Stops retrying and fails the future with {@code why}. If the cell may still execute a write, {@code why} gets that as its cause. */
    public void cancel(RuntimeException why) {
        if (key != null && isInDoubt()) {
            why.initCause(new OutcomeUnknownException(
                    "the call was ended before its answer. It may have been executed",
                    key,
                    firstSentNanos,
                    lastFailure));
        }
        promise.tryFail(why);
    }

    /** Fails the operation because the client was closed. */
    void clientClosed() {
        refusedIdentity = null;
        lastFailure = new IllegalStateException("this client was closed");
        if (tried > 0 && isInDoubt()) {
            giveUp();
        } else {
            // A definite failure. Otherwise callers that retry until the outcome is known would never stop.
            promise.tryFail(new LockServiceException(CLIENT_CLOSED, "not executed: this client was closed"));
        }
    }

    /** Whether an operation without retries has ended because its answer was late. Its attempt is still open. */
    boolean hasEndedLate() {
        return hasEndedLate;
    }

    /** {@code taker} gets the successful answers that arrive after the operation has ended. */
    void furtherAnswersTo(Consumer<Failover.Answered> taker) {
        furtherAnswers = taker;
    }

    /** Another replica has answered while this one was silent, so an attempt that waits there goes elsewhere. */
    void leave(Address silent) {
        if (promise.future().isComplete() || ending != null || !isWaitingForLatest() || !open.waitsFor(silent)) {
            return;
        }
        if (!operation.timing().once()) {
            send();
        } else if (operation.timing().waitMs() > 0) {
            timedOut();
        }
    }

    /** False during the pause after a failure. */
    private boolean isWaitingForLatest() {
        return !open.isEmpty() && open.latest().equals(latest);
    }

    /** Runs {@code retry} after the pause that is due, or ends the operation. */
    private void next(long atLeastMs, Runnable retry) {
        long nowNanos = failover.loop().elapsedNanos();
        long leftMs = leftMs(nowNanos);
        int beyondFirstRound = tried - failover.endpoints().size() + 1;
        if (beyondFirstRound > 0 && open.isEmpty()) {
            failover.retries().metOutage(lastFailure);
        }
        Endpoints.Choice soonest = failover.endpoints().choose(nowNanos, open.taken());
        long pauseMs = Math.max(soonest == null ? 0 : soonest.waitMs(), pauses.delayMs(Math.max(0, beyondFirstRound)));
        pauseMs = Math.max(atLeastMs, failover.cell().pauseMs(pauses.cap(pauseMs)));
        boolean isTooLate = atLeastMs > 0 && isDoneOnce() && !isInDoubt() && leftMs / 2 < SHORTEST_WRITE_MS;
        if (leftMs <= LAST_MOMENT_MS || operation.timing().once() || isRefusedByAll()) {
            endWith(this::giveUp);
        } else if (unasked() != null) {
            send();
        } else if (!untrusted.isEmpty() && failover.endpoints().otherThan(untrusted) == null) {
            // The client is set up wrongly, so waiting does not help.
            after(UNTRUSTED_MS - TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos), this::giveUp);
        } else if (isTooLate) {
            // A caller that tries again at once must still have paused.
            after(pauseMs, this::giveUp);
        } else if (pauseMs > 0) {
            // Wait at most half of the time left, so that there is always a last attempt before the deadline.
            after(Math.min(pauseMs, leftMs / 2), retry);
        } else {
            retry.run();
        }
    }

    /** Sends nothing more, but gives the open attempts time: a refusal of one attempt says nothing about another. */
    private void endWith(Runnable end) {
        if (open.isEmpty()) {
            end.run();
        } else if (ending == null) {
            ending = end;
            after(Math.max(open.overdueMs(), failover.connectMs()), end);
        }
    }

    private boolean isRefusedByAll() {
        return refusedIdentity != null && unasked() == null && !waitsForIdentity();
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
        send(false);
    }

    /** Sends the next attempt. */
    void send(boolean isHedge) {
        if (promise.future().isComplete()) {
            return;
        }
        long sentNanos = failover.loop().elapsedNanos();
        long leftMs = leftMs(sentNanos);
        if (leftMs <= 0 || waitsForFormerCell()) {
            timedOut();
            return;
        }
        if (isRefusedByAll() || (!open.isEmpty() && leftMs <= LAST_MOMENT_MS)) {
            endWith(this::timedOut);
            return;
        }
        open.blameOverdue();
        Address unasked = unasked();
        Address address = unasked != null ? unasked : open.choose(sentNanos, isHedge);
        if (address == null) {
            // A member may be found meanwhile.
            after(open.lateMs(), this::send);
            return;
        }
        if (refusedIdentity != null) {
            refusedIdentity.asked().add(address);
        }
        if (leaderless.remove(address) || open.meetsSilence(address, isHedge)) {
            failover.reopen(address, sentNanos);
        }
        tried++;
        mayBeDone |= open.makeRoom(address);
        Attempt attempt = open.add(address, sentNanos, isHedge);
        latest = attempt;
        after(open.lateMs() - open.quietMs(), this::look);
        // The transport gives up a moment sooner, because only it knows whether the call was sent.
        long timeoutMs = leftMs(sentNanos);
        timeoutMs -= timeoutMs > SHORTEST_WRITE_MS ? LAST_MOMENT_MS : 0;
        Call call = failover.call(
                address,
                operation.timing().lane(),
                operation,
                headers,
                timeoutMs,
                open.cellMs(),
                attempt.push(interim));
        failover.transport().send(call).onComplete((response, failure) -> {
            if (response != null) {
                failover.loop().answer(() -> answered(attempt, response));
            } else if (failure != null) {
                failover.loop().execute(() -> failed(attempt, failure, 0));
            }
        });
    }

    /** A read that waits names a revision. A cell that was created again would hold it back, whatever changes there. */
    private boolean waitsForFormerCell() {
        return operation.timing().lane() == Lane.WAIT
                && !operation.isWrite()
                && !firstCellId.isEmpty()
                && !firstCellId.equals(failover.cellId());
    }

    /** Decides whether to wait on for the latest attempt. */
    private void look() {
        long quietMs = open.quietMs();
        long lateMs = open.lateMs();
        boolean isOnce = operation.timing().once();
        boolean isPatient = isOnce && operation.timing().lane() != Lane.KEEP_ALIVE;
        boolean seemsSilent = open.seemsSilent();
        boolean isOvertaken = failover.isOvertaken(open.latest());
        long limitMs = isPatient ? open.overdueMs() : seemsSilent || isOvertaken ? lateMs : open.patienceMs();
        if (leftMs(failover.loop().elapsedNanos()) <= 0) {
            timedOut();
        } else if (quietMs < limitMs) {
            after(quietMs < lateMs ? lateMs - quietMs : Math.min(lateMs, limitMs - quietMs), this::look);
        } else if (isOnce) {
            endLate(isOvertaken || operation.timing().waitMs() == 0);
        } else if (!open.canChoose()) {
            // A member may be found meanwhile.
            after(Math.min(lateMs, open.againMs() - quietMs), this::look);
        } else if (isOvertaken) {
            send();
        } else if (payOrPause(this::look)) {
            send(true);
        }
    }

    /** The caller of a poll then asks again without a wait. That is the hedge, so the poll pays for it. */
    private void endLate(boolean isFree) {
        if (isFree || payOrPause(this::look)) {
            hasEndedLate = true;
            failover.blame(open.latest().address, open.latest().sentNanos);
            timedOut();
        }
    }

    /**
     * Repeats an attempt for which the cell was too busy. That is free while the cell serves other calls of this client. Otherwise a burst
     * of calls would pause while the cell has room for it, and then run out of time.
     */
    private void repeat(Attempt refused) {
        if (refused.wereOthersServed() || payOrPause(() -> repeat(refused))) {
            claim = null;
            send();
        }
    }

    /** Returns whether the budget lets a further attempt go now. If not, {@code later} runs when it may. */
    private boolean payOrPause(Runnable later) {
        Budget.Claim due = claim == null ? newClaim() : claim;
        long pauseMs = due.redeem();
        claim = pauseMs == 0 ? null : due;
        if (pauseMs > 0) {
            after(pauseMs, later);
        }
        return pauseMs == 0;
    }

    private Budget.Claim newClaim() {
        return failover.budget()
                .claim(operation.timing(), leftMs(failover.loop().elapsedNanos()));
    }

    private void timedOut() {
        // An earlier failure tells the caller more.
        if (lastFailure == null && !open.isEmpty()) {
            Attempt last = open.latest();
            long ms = TimeUnit.NANOSECONDS.toMillis(failover.loop().elapsedNanos() - last.sentNanos);
            lastFailure = new TimeoutException(last.address + " did not answer within " + ms + " ms");
        }
        open.blameOverdue();
        failover.retries().metOutage(lastFailure);
        giveUp();
    }

    /** Sets the one timer, at the latest for the deadline. */
    private void after(long delayMs, Runnable step) {
        stopTimer();
        long leftMs = leftMs(failover.loop().elapsedNanos());
        timer = failover.loop().after(Math.max(0, Math.min(delayMs, leftMs)), step);
    }

    /** The time left. A write that may have been executed is not retried once the cell may have forgotten its key. */
    private long leftMs(long nowNanos) {
        long leftNanos = deadlineNanos - nowNanos;
        return Loop.ceilMs(isInDoubt() ? Math.min(leftNanos, repeatableNanos(nowNanos)) : leftNanos);
    }

    /** Whether this is a write that may have been executed, or may still be. */
    private boolean isInDoubt() {
        return isDoneOnce() && (mayBeDone || !open.isEmpty());
    }

    private long repeatableNanos(long nowNanos) {
        return firstSentNanos + Operation.REPEATABLE.toNanos() - nowNanos;
    }

    private boolean isDoneOnce() {
        return operation.isWrite() && key != null;
    }

    /** A final answer to any attempt counts, because all attempts are the same operation. */
    private void answered(Attempt attempt, Response response) {
        Address address = attempt.address;
        Verdict verdict = response.verdict(operation.path());
        if (verdict == Verdict.NOT_THE_CELL) {
            // Not a replica, but a proxy for example. Its Retry-After counts only after every replica was tried.
            boolean isLast = tried >= failover.endpoints().size();
            failed(attempt, Verdict.notTheCell(address, response), isLast ? retryAfterMs(response) : 0);
            return;
        }
        boolean counts = open.remove(attempt) && !promise.future().isComplete();
        LockServiceException otherCell = failover.cell().judge(address, response);
        if (otherCell != null) {
            if (counts) {
                // An attempt from before the client knew an id has run there.
                mayBeDone |= !response.refusesCellId();
                lastFailure = otherCell;
                goOnAfter(attempt, 0);
            }
            return;
        }
        boolean isNotAReplica = response.status() == UNAUTHORIZED;
        if (!isNotAReplica && (verdict == Verdict.DONE || verdict == Verdict.REFUSED)) {
            failover.retries().answered(attempt.tookMs());
            Set<Address> silent = failover.served(attempt);
            failover.saw(response);
            finalAnswer(attempt, response, verdict);
            failover.leave(silent);
            return;
        }
        failover.saw(response);
        if (counts && isNotAReplica) {
            // The credentials became invalid while the write waited at the replica.
            mayBeDone |= response.header("Lockservice-Outcome") != null;
            identityRefused(attempt, Problems.of(response));
        } else if (counts) {
            if (ending != null && isRefusedByAll()) {
                // The last replica accepts the client after all, so the operation goes on from here.
                ending = null;
                latest = attempt;
            }
            refusedIdentity = null;
            mayBeDone |= verdict != Verdict.BUSY;
            lastFailure = Problems.of(response);
            if (lastFailure instanceof LockServiceException said
                    && ProblemCode.ofLabel(said.code())
                            .filter(ProblemCode::isUnanswered)
                            .isPresent()) {
                unanswered = said.code();
            }
            if (Problems.isCode(lastFailure, ProblemCode.NO_LEADER.label()) && !failover.isMember(address)) {
                leaderless.add(address);
            }
            if (verdict == Verdict.BUSY && !hasOthersToAsk(response)) {
                repeatAfter(attempt, retryAfterMs(response));
            } else if (Problems.isCode(lastFailure, ProblemCode.TIMED_OUT.label())) {
                repeatAfter(attempt, 0);
            } else {
                goOnAfter(attempt, 0);
            }
        }
    }

    private void finalAnswer(Attempt attempt, Response response, Verdict verdict) {
        Failover.Answered answered = new Failover.Answered(response, startNanos, attempt.sentNanos);
        refusedIdentity = null;
        if (promise.future().isComplete()) {
            if (verdict == Verdict.DONE) {
                furtherAnswers.accept(answered);
            }
        } else if (verdict == Verdict.DONE) {
            // A wait for a lock continues with the same key.
            isKeySpent = isOnlyAttempt(response) && response.status() != ACCEPTED;
            promise.complete(answered);
        } else {
            refused(response, true);
        }
    }

    private void identityRefused(Attempt attempt, LockServiceException refusal) {
        refusedIdentity = new RefusedIdentity(
                refusal, refusedIdentity == null ? new HashSet<>(open.addresses()) : refusedIdentity.asked());
        refusedIdentity.asked().add(attempt.address);
        failover.retries().identityRefused(refusal);
        if (failover.retries().wasAccepted()) {
            failover.retries().report(LOG, attempt.address + " no longer accepts this client", refusal, 1);
        }
        goOnAfter(attempt, 0);
    }

    /**
     * A refusal says nothing of other attempts if it came before the log, or so late that the cell may have forgotten the key.
     *
     * @param mayWait whether to wait for the open attempts if they leave the outcome in doubt
     */
    private void refused(Response response, boolean mayWait) {
        boolean isInDoubt = isInDoubt();
        LockServiceException refusal = isInDoubt ? Problems.afterUnknownAttempt(response) : Problems.of(response);
        boolean isBeforeLog = Finality.of(refusal).isBeforeLog();
        isKeySpent = isOnlyAttempt(response) && !isBeforeLog;
        lastFailure = refusal;
        if (!isInDoubt || (!isBeforeLog && repeatableNanos(failover.loop().elapsedNanos()) > 0)) {
            promise.tryFail(refusal);
        } else if (operation.timing().firstSentNanos() != null) {
            // The caller repeats a write to learn its outcome. It would only ask again, without a pause.
            next(retryAfterMs(response), this::send);
        } else if (mayWait) {
            endWith(() -> refused(response, false));
        } else {
            giveUp();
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

    private void failed(Attempt attempt, Throwable failure, long atLeastMs) {
        if (!open.remove(attempt) || promise.future().isComplete()) {
            return;
        }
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
        boolean isCutShort = (failure instanceof TimeoutException || failure.getCause() instanceof TimeoutException)
                && leftMs(failover.loop().elapsedNanos()) <= LAST_MOMENT_MS;
        lastFailure = isCutShort && lastFailure != null ? lastFailure : failure;
        if (TlsFailure.isUntrusted(failure) && !failover.retries().wasAccepted()) {
            untrusted.add(attempt.address);
        }
        goOnAfter(attempt, atLeastMs);
    }

    private void repeatAfter(Attempt refused, long atLeastMs) {
        // The pause of an empty budget includes the one that the cell has asked for.
        claim = claim == null ? newClaim() : claim;
        goOnAfter(refused, atLeastMs, () -> repeat(refused));
    }

    private void goOnAfter(Attempt attempt, long atLeastMs) {
        goOnAfter(attempt, atLeastMs, this::send);
    }

    /** An attempt has ended without a final answer. If there is a later one, that decides about the next step. */
    private void goOnAfter(Attempt attempt, long atLeastMs, Runnable retry) {
        failover.blame(attempt.address, attempt.sentNanos);
        if (ending != null) {
            endWith(ending);
        } else if (attempt.equals(latest)) {
            next(atLeastMs, retry);
        }
    }

    private void giveUp() {
        if (refusedIdentity != null) {
            lastFailure = refusedIdentity.refusal();
        }
        String tries = " after " + tried + (tried == 1 ? " attempt" : " attempts") + "; the last: "
                + (lastFailure == null ? "none" : lastFailure.getMessage());
        if (key != null && isInDoubt()) {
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
            String code = lastFailure instanceof LockServiceException refusal ? refusal.code() : unanswered;
            promise.tryFail(new NoLeaderException(code, "not executed" + tries + ". Try again later", lastFailure));
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
