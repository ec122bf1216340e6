package io.lockservice.client.engine;

import io.lockservice.CellException;
import io.lockservice.UnavailableException;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.credentials.TlsFailure;
import io.lockservice.client.internal.Backoff;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.internal.libraries.LibraryException;
import io.lockservice.client.time.Loop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.ReplicaLeftException;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Verdict;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Decides when and where a {@link CellCall} is sent again, and when it gives up. A call creates this object only after
 * an attempt was late or has ended without a final response. This class must be used only on the client's event loop.
 *
 * <p>A failed attempt is retried at another replica. The retries are immediate until every replica has been tried, and
 * then back off until the deadline. A late attempt stays open, and the {@link FailureDetector} decides whether the call
 * is sent again. {@link AuthenticationRetry} has the rules for the status 401.
 */
public final class Attempts {
    private static final long DEADLINE_MARGIN_MS = CellCall.DEADLINE_MARGIN_MS;

    /**
     * The minimum time for retrying a write that a busy replica has rejected. A shorter attempt would only risk an
     * unknown outcome.
     */
    private static final long MIN_WRITE_MS = 1_000;

    /**
     * The minimum duration of a call that fails because no replica has a trusted certificate. Some callers retry
     * without a pause.
     */
    private static final long UNTRUSTED_MS = 1_000;

    private static final int MAX_OPEN_ATTEMPTS = 5;

    /** How often a call that is late or backs off checks whether it may be sent again. */
    private static final long CHECK_MS = 100;

    private final Failover failover;
    private final CellCall<?> call;
    private final Loop loop;
    private final FailureDetector detector;
    private final List<Attempt> open;
    private final Rounds rounds;
    private final AuthenticationRetry authentication;
    private final Set<Address> untrusted = new HashSet<>();
    private final Backoff pauses;
    private boolean hasMadeLastAttempt;
    private long pauseEndNanos;

    /**
     * The error code with which a replica has reported that no leader responded. It is more informative than the
     * timeouts of replicas that are down.
     */
    private String noResponseCode = "unreachable";

    private @Nullable Throwable lastFailure;

    /**
     * The action that ends the call unless an open attempt receives a final response. It is null while further attempts
     * may be sent.
     */
    private @Nullable Runnable finalAction;

    /** Takes over a call that has sent at most one attempt. */
    Attempts(Failover failover, CellCall<?> call) {
        this.failover = failover;
        this.call = call;
        this.loop = failover.loop();
        this.detector = failover.detector();
        this.open = call.open;
        this.rounds = new Rounds(failover.endpoints());
        this.authentication = new AuthenticationRetry(failover.retries(), rounds, isRepetition());
        this.pauses = failover.pauses(call.request);
        Attempt first = call.latest();
        if (first != null) {
            rounds.markTried(first.address);
            pauseEndNanos = first.sentNanos;
        }
    }

    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /** Moves the call to {@code next}, because the client leaves the replica of its latest attempt. */
    void follow(Attempt latest, Address next) {
        if (finalAction != null) {
            return;
        }
        ApiRequest retryRequest = call.retryRequest();
        if (retryRequest != null) {
            // A long poll restarts its wait, so extend the deadline by the time that it has waited.
            long waitedNanos = Math.min(
                    loop.elapsedNanos() - latest.sentNanos,
                    TimeUnit.MILLISECONDS.toNanos(retryRequest.timing().waitMs()));
            call.setDeadline(call.deadlineNanos() + waitedNanos);
            send(next);
        } else if (latest.isLongPoll()) {
            lastFailure = new ReplicaLeftException(latest.address, next);
            giveUp();
        }
    }

    /** Schedules the next attempt after the required pause, or ends the call. */
    private void next(Attempt attempt, long atLeastMs) {
        int beyondFirstRound = call.tried() - failover.endpoints().size() + 1;
        if (beyondFirstRound > 0 && open.isEmpty()) {
            failover.retries().connection().onAllReplicasFailed(lastFailure);
        }
        long pauseMs = beyondFirstRound > 0 ? pauses.cap(failover.outagePauseMs(beyondFirstRound)) : 0;
        pauseMs = Math.max(atLeastMs, failover.cell().pauseMs(pauseMs));
        if (leftMs() <= DEADLINE_MARGIN_MS || call.currentRequest().timing().once() || authentication.isFinal()) {
            endWith(this::giveUp);
        } else if (authentication.hasUntriedReplica()) {
            send(rounds.next());
        } else if (!untrusted.isEmpty() && !failover.endpoints().hasOtherThan(untrusted)) {
            // The client is misconfigured, so further retries would not help.
            after(UNTRUSTED_MS - TimeUnit.NANOSECONDS.toMillis(loop.elapsedNanos() - call.startNanos()), this::giveUp);
        } else if (isConnectTimeout(attempt.failure)) {
            retry(attempt);
        } else {
            pause(attempt, attempt.isKeepAlive() ? pauses.cap(pauseMs) : pauseMs, atLeastMs > 0);
        }
    }

    /**
     * Pauses before a retry. If the pause would pass the deadline, the call makes one last attempt that leaves
     * just enough time for the response.
     */
    private void pause(Attempt failed, long pauseMs, boolean wasRejected) {
        long leftMs = leftMs();
        long overloadMs = overloadStepMs(failed);
        long minMs = (wasRejected || overloadMs > 0) && call.request.isWrite() && call.writeInDoubt() == null
                ? MIN_WRITE_MS
                : 0;
        long spareMs = leftMs - Math.max(minMs, Math.min(detector.lateMs(failed), leftMs / 2));
        if (pauseMs <= 0 && overloadMs <= 0) {
            retry(failed);
        } else if (hasMadeLastAttempt || spareMs < 0) {
            // Fail only at the deadline, so that even a caller that retries immediately has backed off.
            after(leftMs, this::giveUp);
        } else {
            retryAfterPause(failed, pauseMs, loop.elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(spareMs));
        }
    }

    private void retryAfterPause(Attempt failed, long pauseMs, long lastChanceNanos) {
        long spareMs = Loop.ceilMs(lastChanceNanos - loop.elapsedNanos());
        hasMadeLastAttempt = pauseMs > spareMs;
        after(Math.min(pauseMs, spareMs), () -> {
            long stepMs = overloadStepMs(failed);
            if (stepMs > 0) {
                retryAfterPause(failed, stepMs, lastChanceNanos);
            } else {
                retry(failed);
            }
        });
    }

    /**
     * Returns the next step of the pause after an overload, or 0 if the pause is over. The pause ends early if the cell
     * serves another call, because that shows that the cell has capacity.
     */
    private long overloadStepMs(Attempt failed) {
        return hasMadeLastAttempt || failover.hasServedSince(failed.sentNanos)
                ? 0
                : Math.min(CHECK_MS, Loop.ceilMs(pauseEndNanos - loop.elapsedNanos()));
    }

    /**
     * Stops sending attempts, and runs {@code end} once the open attempts have had time to finish. The rejection of one
     * attempt says nothing about the others.
     */
    private void endWith(Runnable end) {
        if (open.isEmpty()) {
            end.run();
        } else if (finalAction == null) {
            finalAction = end;
            after(Math.max(detector.overdueMs(open.getFirst()), failover.connectMs()), end);
        }
    }

    private void send(Address address) {
        if (call.isDone()) {
            return;
        }
        long nowNanos = loop.elapsedNanos();
        if (call.isOutOfTime(nowNanos)) {
            timedOut();
            return;
        }
        if (authentication.isFinal() || (!open.isEmpty() && call.leftMs(nowNanos) <= DEADLINE_MARGIN_MS)) {
            endWith(this::timedOut);
            return;
        }
        rounds.markTried(address);
        if (open.size() == MAX_OPEN_ATTEMPTS) {
            // Keep the oldest attempt, because on a slow link it is the first to receive a response.
            open.remove(1).abandon();
            call.onInconclusiveAttempt();
        }
        pauseEndNanos = nowNanos;
        call.send(address, rounds.number(), nowNanos);
    }

    /**
     * Checks a late call. Normally the failure detector decides when to resend it. The call resends itself
     * only if it is overdue at a replica that responds to other calls.
     */
    void check(Attempt attempt) {
        long delayMs = Long.MAX_VALUE;
        long silenceMs = Long.MAX_VALUE;
        for (Attempt each : List.copyOf(open)) {
            delayMs = Math.min(delayMs, each.delayMs());
            silenceMs = Math.min(silenceMs, detector.silenceMs(each.address));
            if (each.delayMs() >= detector.overdueMs(each) && detector.silenceMs(each.address) >= each.delayMs()) {
                failover.markFailed(each.address);
            }
        }
        long lateMs = detector.lateMs(attempt);
        long overdueMs =
                call.retryRequest() == null ? detector.overdueMs(attempt) : detector.repeatMs(attempt, open.size());
        // The longer a call has waited while others were served, the longer the replica must be silent to be
        // suspected.
        boolean isSilent = delayMs >= lateMs
                && silenceMs >= Math.max(lateMs, open.getFirst().delayMs() / 2);
        if (leftMs() <= 0 || (call.retryRequest() == null && delayMs >= overdueMs)) {
            timedOut();
        } else if (delayMs >= overdueMs && silenceMs < delayMs && detector.admitsRepeat(attempt)) {
            send(rounds.next());
        } else {
            after(Math.max(lateMs - delayMs, CHECK_MS), () -> check(attempt));
            Address probed = isSilent && call.retryRequest() != null
                    ? detector.probe(attempt, false, isConnectTimeout(lastFailure))
                    : null;
            if (probed != null) {
                send(probed);
            }
        }
    }

    /**
     * Retries a failed attempt. Behind a proxy, the retry goes through the failure detector. Otherwise it would reuse a
     * connection that leads to a replica without a leader, or that never opens.
     */
    private void retry(Attempt failed) {
        boolean hasNoLeader = failed.hasFailedWith(ProblemCode.NO_LEADER, ProblemCode.TOO_STALE);
        boolean isConnecting = isConnectTimeout(failed.failure);
        boolean needsProbe =
                (hasNoLeader || isConnecting) && !failover.members().contains(failed.address);
        Address probed = needsProbe ? detector.probe(failed, hasNoLeader, isConnecting) : null;
        send(probed == null ? rounds.next() : probed);
    }

    /**
     * A connect timeout counts as a missing response and causes no backoff, so that a call is already waiting when the
     * connection opens.
     */
    private static boolean isConnectTimeout(@Nullable Throwable failure) {
        return failure instanceof NotSentException && failure.getCause() instanceof TimeoutException;
    }

    /** Ends the call because its time is over. */
    void timedOut() {
        // Keep an earlier failure, because it is more informative than a timeout.
        if (lastFailure == null && !open.isEmpty()) {
            Attempt last = open.getLast();
            long ms = TimeUnit.NANOSECONDS.toMillis(loop.elapsedNanos() - last.sentNanos);
            lastFailure = new TimeoutException(last.address + " did not respond within " + ms + " ms");
        }
        failover.retries().connection().onAllReplicasFailed(lastFailure);
        giveUp();
    }

    /** Replaces the call's only timer. The timer fires no later than the deadline. */
    private void after(long delayMs, Runnable step) {
        call.setTimer(Math.min(delayMs, leftMs()), step);
    }

    private long leftMs() {
        return call.leftMs(loop.elapsedNanos());
    }

    /** Returns whether the caller is repeating a write to learn its outcome. */
    private boolean isRepetition() {
        return call.request.timing().firstSentNanos() != null;
    }

    /** Records that an attempt has received a final response, so the replica has accepted the client's credentials. */
    void onAccepted() {
        authentication.reset();
    }

    /** Handles a response from a cell other than the client's own. */
    void onOtherCell(Attempt attempt, Response response, CellException failure) {
        if (!response.rejectsCellId()) {
            // The other cell has executed the attempt if it was sent before the client knew the ID of its cell.
            call.onInconclusiveAttempt();
        }
        lastFailure = attempt.failure = failure;
        retryAfter(attempt, 0);
    }

    /** Handles a response with the status 401. */
    void onUnauthorized(Attempt attempt, Response response) {
        if (response.header("Lockservice-Outcome") != null) {
            // The credentials became invalid while the write waited at the replica.
            call.onInconclusiveAttempt();
        }
        authentication.onRejected(attempt, Problems.of(response), open);
        retryAfter(attempt, 0);
    }

    /** Handles the response of a replica that is busy, or that does not know the outcome. */
    void onPostponed(Attempt attempt, Response response, Verdict verdict) {
        if (finalAction != null && authentication.isFinal()) {
            // The last replica has accepted the client after all, so the call continues.
            finalAction = null;
            call.setLatest(attempt);
        }
        authentication.reset();
        if (verdict != Verdict.BUSY) {
            call.onInconclusiveAttempt();
        }
        CellException problem = Problems.of(response);
        lastFailure = attempt.failure = problem;
        if (ProblemCode.ofLabel(problem.reason())
                .filter(ProblemCode::isUnanswered)
                .isPresent()) {
            noResponseCode = problem.reason();
        }
        boolean isBusy = verdict == Verdict.BUSY && !hasOthersToAsk(response);
        if (!attempt.isKeepAlive() && (isBusy || attempt.hasFailedWith(ProblemCode.TIMED_OUT))) {
            pauseEndNanos = loop.elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(failover.overloadPauseMs());
        }
        retryAfter(attempt, isBusy ? retryAfterMs(response) : 0);
    }

    /** Handles a rejection that leaves the outcome of an earlier attempt unknown. See {@link CellCall#onRejected}. */
    void onInconclusiveRejection(Response response, CellException rejection, boolean mayWait) {
        lastFailure = rejection;
        if (isRepetition()) {
            // After a failure, the caller would retry without a pause.
            next(Objects.requireNonNull(call.latest()), retryAfterMs(response));
        } else if (mayWait) {
            endWith(() -> call.onRejected(response, false));
        } else {
            giveUp();
        }
    }

    /**
     * Returns whether to try another replica immediately. A replica with too many connections closes this one, but the
     * others may have capacity.
     */
    private boolean hasOthersToAsk(Response response) {
        return "close".equalsIgnoreCase(response.header("Connection"))
                && call.tried() < failover.endpoints().size();
    }

    static long retryAfterMs(Response response) {
        return TimeUnit.SECONDS.toMillis(Math.max(0, response.number("Retry-After", 0)));
    }

    /** Handles an attempt that has received no response from a replica. The retry pauses for {@code atLeastMs}. */
    void onFailure(Attempt attempt, Throwable failure, long atLeastMs) {
        attempt.failure = failure;
        if (!(failure instanceof NotSentException)) {
            call.onInconclusiveAttempt();
        }
        LibraryException incompatible = Libraries.explanationOf(failure);
        if (incompatible != null) {
            // The client's libraries are incompatible, so trying another replica would not help.
            lastFailure = incompatible;
            giveUp();
            return;
        }
        // If this attempt merely reached the call's deadline, keep the previous failure, which is more informative.
        boolean isCutShort = (failure instanceof TimeoutException || failure.getCause() instanceof TimeoutException)
                && leftMs() <= DEADLINE_MARGIN_MS;
        lastFailure = isCutShort && lastFailure != null ? lastFailure : failure;
        if (TlsFailure.isUntrusted(failure) && !failover.retries().connection().wasAccepted()) {
            untrusted.add(attempt.address);
        }
        retryAfter(attempt, atLeastMs);
    }

    /** Handles an attempt that has ended without a final response. Only the latest attempt triggers a retry. */
    private void retryAfter(Attempt attempt, long atLeastMs) {
        failover.markFailed(attempt.address);
        // A busy replica is still alive, so the calls that wait there are not moved.
        if (!attempt.hasFailedWith(ProblemCode.OVERLOADED, ProblemCode.RATE_LIMITED, ProblemCode.TIMED_OUT)) {
            detector.suspect(attempt);
        }
        if (finalAction != null) {
            endWith(finalAction);
        } else if (attempt.equals(call.latest())) {
            next(attempt, atLeastMs);
        }
    }

    /** Ends the call, and reports {@code failure} as its last one. */
    void giveUpAfter(Throwable failure) {
        authentication.reset();
        lastFailure = failure;
        giveUp();
    }

    private void giveUp() {
        CellException unauthorized = authentication.rejection();
        if (unauthorized != null) {
            lastFailure = unauthorized;
        }
        String tries = " after " + call.tried() + (call.tried() == 1 ? " attempt" : " attempts") + "; the last: "
                + (lastFailure == null ? "none" : lastFailure.getMessage());
        WriteOutcome inDoubt = call.writeInDoubt();
        if (inDoubt != null) {
            call.fail(inDoubt.unanswered(tries, lastFailure, loop.elapsedNanos()));
        } else if (unauthorized != null) {
            call.fail(unauthorized);
        } else {
            String code = lastFailure instanceof CellException rejection ? rejection.reason() : noResponseCode;
            call.fail(new UnavailableException(code, "not executed" + tries + ". Try again later", lastFailure));
        }
    }
}
