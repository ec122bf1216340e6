package io.lockservice.client.engine;

import io.lockservice.CellException;
import io.lockservice.api.TraceId;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Finality;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.time.Loop;
import io.lockservice.client.time.OpenCall;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Headers;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One call to the cell, from its start to its decoded result. It sends the attempts, all with the same idempotency key,
 * and the first final response decides the call. Only a response from the client's own cell is final; see
 * {@link Verdict} and {@link OwnCell}. The future fails as {@link io.lockservice.client.LockServiceClient#execute}
 * describes.
 *
 * <p>If an attempt is late or has any other outcome, the call creates its {@link Attempts}, which decide what is sent
 * next. Time during which the machine was suspended counts towards the deadline. Any thread may create and configure a
 * call before it is started. After that, it must be used only on the client's event loop, except for {@link #cancel()}.
 *
 * @param <T> the type of the result
 */
public final class CellCall<T> extends OpenCall<T> {
    /** How long before the call's deadline its attempts time out. */
    static final long DEADLINE_MARGIN_MS = 20;

    private static final int ACCEPTED = 202;
    private static final int UNAUTHORIZED = 401;
    private static final int MAX_DOUBLINGS = 10;

    /** The attempts that may still receive a response, with the oldest first. */
    final List<Attempt> open = new ArrayList<>(1);

    /** The request of the first attempt. */
    final ApiRequest request;

    private final Failover failover;
    private final @Nullable SessionCalls session;
    private final Function<Failover.Result, T> reader;
    private @Nullable Consumer<Response> interim;
    private Consumer<Failover.Result> lateResults = _ -> {};

    /**
     * The request to send if an attempt is late or the client leaves its replica. If it is null, the call ends instead.
     */
    private @Nullable ApiRequest retryRequest;

    private Headers headers;

    /** The ID of the cell to whose revision a long-polling read refers. It is empty for all other calls. */
    private String polledCellId = "";

    private long startNanos;
    private long deadlineNanos;
    private @Nullable WriteOutcome write;
    private @Nullable SpentKeys spentKeys;
    private @Nullable Consumer<@Nullable Throwable> outcomeListener;
    private @Nullable Attempt latest;
    private int tried;
    private @Nullable Attempts attempts;
    private Loop.@Nullable Timer timer;
    private boolean isDone;
    private boolean hasFailed;

    /** Creates a call. {@code reader} decodes its successful response. */
    CellCall(
            Failover failover,
            @Nullable SessionCalls session,
            ApiRequest request,
            Function<Failover.Result, T> reader) {
        super(failover.loop());
        this.failover = failover;
        this.session = session;
        this.request = request;
        this.reader = reader;
        this.retryRequest = request.timing().once() ? null : request;
        this.headers = session == null ? request.headers() : request.headers().with(SessionCalls.HEADER, session.id());
    }

    /** Passes the interim responses of all attempts to {@code consumer}, on the loop. */
    public void onInterim(@Nullable Consumer<Response> consumer) {
        interim = consumer;
    }

    /**
     * Makes all further attempts of a long poll send {@code immediate}. The poll is then resent if it is late or the
     * client leaves its replica, even if its retries are disabled. {@code lateConsumer} receives the successful
     * responses that arrive after the call has ended.
     */
    public void resendAs(ApiRequest immediate, Consumer<Failover.Result> lateConsumer) {
        retryRequest = immediate;
        lateResults = lateConsumer;
    }

    /** Sets the deadline, on the clock {@link Loop#elapsedNanos}. */
    void setDeadline(long nanos) {
        deadlineNanos = nanos;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Starts a call of the application or of a recipe. */
    @Override
    protected void begin() {
        if (isDone) {
            // A cancellation on the event loop can run before the start of a call that another thread has made.
            return;
        }
        addTrace();
        if (session != null) {
            session.admit(this);
        } else {
            deadlineNanos = failover.deadlineFromNow(request);
            start(headers.containsKey(SessionCalls.HEADER) ? null : failover.spentKeys(), null);
        }
    }

    /** Adds the trace ID of the application's current call, unless the request already has one. */
    void addTrace() {
        String trace = loop.traceparent();
        if (trace != null && !headers.containsKey(TraceId.HEADER)) {
            headers = headers.with(TraceId.HEADER, trace);
        }
    }

    /**
     * Starts to send the call.
     *
     * @param keys supplies an earlier key for the cell to forget, and receives the key of this write once it is spent
     * @param listener receives the failure, or null after a success, before the future completes
     */
    void start(@Nullable SpentKeys keys, @Nullable Consumer<@Nullable Throwable> listener) {
        startNanos = loop.elapsedNanos();
        outcomeListener = listener;
        String key = request.key() == null && request.isWrite() ? failover.nextKey() : request.key();
        if (key != null && request.isWrite()) {
            write = new WriteOutcome(request, key, startNanos);
            if (keys != null && !headers.containsKey(SpentKeys.HEADER)) {
                spentKeys = keys;
                headers = keys.forgetOne(headers);
            }
        } else if (request.timing().lane() == Lane.WAIT) {
            polledCellId = failover.cellId();
        }
        if (key != null) {
            headers = headers.with("Idempotency-Key", key);
        }
        failover.started(this);
    }

    /** Sends the first attempt. */
    void send() {
        long nowNanos = loop.elapsedNanos();
        if (isOutOfTime(nowNanos)) {
            attempts().timedOut();
        } else {
            send(failover.endpoints().best(), 0, nowNanos);
        }
    }

    /**
     * Returns whether another attempt would be useless. That is also the case if this long poll refers to a revision of
     * a cell that has since been recreated, because the new cell would keep the poll waiting in spite of any changes.
     */
    boolean isOutOfTime(long nowNanos) {
        return leftMs(nowNanos) <= 0 || (!polledCellId.isEmpty() && !polledCellId.equals(failover.cellId()));
    }

    /** Sends an attempt, and sets the timer for when it is late. The call has tried all replicas {@code rounds} times. */
    void send(Address address, int rounds, long nowNanos) {
        tried++;
        ApiRequest sent = currentRequest();
        Attempt attempt = new Attempt(failover, sent, address, nowNanos);
        open.add(attempt);
        latest = attempt;
        long leftMs = leftMs(nowNanos);
        setTimer(
                Math.min(failover.detector().lateMs(attempt) + attempt.dueAfterMs, leftMs),
                () -> attempts().check(attempt));
        // Allow more time in each round, because a slow cell may need longer to reach its leader. A keep-alive has no
        // such limit, because any response renews the lease.
        long cellMs = attempt.isKeepAlive() ? Long.MAX_VALUE : attempt.timeoutMs << Math.min(MAX_DOUBLINGS, rounds);
        // The transport times out slightly earlier, because only the transport knows whether the call was sent.
        long timeoutMs = leftMs - (leftMs > 10 * DEADLINE_MARGIN_MS ? DEADLINE_MARGIN_MS : 0);
        Call call = failover.call(
                address,
                sent.timing().lane(),
                sent,
                headers,
                timeoutMs,
                cellMs,
                attempt.push(interim == null ? _ -> {} : this::onInterimResponse));
        failover.transport().send(call).onComplete((response, failure) -> {
            if (response != null) {
                loop.processResponse(() -> onResponse(attempt, response));
            } else if (failure != null) {
                loop.execute(() -> onFailure(attempt, failure, 0));
            }
        });
    }

    private void onInterimResponse(Response response) {
        loop.processResponse(() -> {
            if (!hasFailed && interim != null) {
                interim.accept(response);
            }
        });
    }

    private void onFailure(Attempt attempt, Throwable failure, long atLeastMs) {
        if (open.remove(attempt) && !isDone) {
            attempts().onFailure(attempt, failure, atLeastMs);
        }
    }

    private void onResponse(Attempt attempt, Response response) {
        Verdict verdict = response.verdict(currentRequest().path());
        if (verdict == Verdict.NOT_THE_CELL) {
            // The response comes from something other than a replica, such as a proxy. Its Retry-After header applies
            // only after every replica has been tried.
            boolean isLast = tried >= failover.endpoints().size();
            onFailure(
                    attempt,
                    Verdict.notTheCell(attempt.address, response),
                    isLast ? Attempts.retryAfterMs(response) : 0);
            return;
        }
        boolean isRelevant = open.remove(attempt) && !isDone;
        CellException otherCell = failover.cell().checkResponse(attempt.address, response);
        boolean isUnauthorized = response.status() == UNAUTHORIZED;
        if (otherCell != null) {
            if (isRelevant) {
                attempts().onOtherCell(attempt, response, otherCell);
            }
        } else if (!isUnauthorized && (verdict == Verdict.DONE || verdict == Verdict.REJECTED)) {
            onFinalResponse(attempt, response, verdict);
        } else {
            failover.recordEpoch(response);
            if (isRelevant && isUnauthorized) {
                attempts().onUnauthorized(attempt, response);
            } else if (isRelevant) {
                attempts().onPostponed(attempt, response, verdict);
            }
        }
    }

    private void onFinalResponse(Attempt attempt, Response response, Verdict verdict) {
        // If this response makes the client leave a replica, this call must not be resent.
        latest = attempt;
        failover.onServed(attempt, response);
        if (attempts != null) {
            attempts.onAccepted();
        }
        if (verdict == Verdict.DONE) {
            onSuccess(new Failover.Result(response, startNanos, attempt.sentNanos, attempt.address));
        } else if (!isDone) {
            onRejected(response, true);
        }
        if (isDone && !open.isEmpty()) {
            // Cancel earlier attempts at a replica that hangs, because they would use up the connections to the proxy.
            open.stream()
                    .filter(failover.detector()::isOvertakenAtProxy)
                    .toList()
                    .forEach(Attempt::abandon);
        }
    }

    private void onSuccess(Failover.Result result) {
        if (isDone) {
            lateResults.accept(result);
            return;
        }
        // A wait for a lock continues with the same key.
        if (write != null && result.response().status() != ACCEPTED) {
            write.onDecided(result.response(), tried);
        }
        finish(result, null);
        T value;
        try {
            value = reader.apply(result);
        } catch (RuntimeException | Error unreadable) {
            end(null, unreadable);
            return;
        }
        end(value, null);
    }

    /**
     * Handles a rejection. It says nothing about other attempts if it was made before the write reached the log, or so
     * late that the cell may have forgotten the key.
     *
     * @param mayWait whether to wait for the open attempts if they leave the outcome in doubt
     */
    void onRejected(Response response, boolean mayWait) {
        WriteOutcome inDoubt = writeInDoubt();
        CellException rejection = inDoubt == null ? Problems.of(response) : Problems.afterUnknownAttempt(response);
        boolean isBeforeLog = Finality.of(rejection).isBeforeLog();
        if (write != null && !isBeforeLog) {
            write.onDecided(response, tried);
        }
        if (inDoubt == null || (!isBeforeLog && inDoubt.repeatableNanos(loop.elapsedNanos()) > 0)) {
            fail(rejection);
        } else {
            attempts().onInconclusiveRejection(response, rejection, mayWait);
        }
    }

    /** Cancels the call with a {@link CancellationException}. Any thread may call this method. */
    public void cancel() {
        loop.execute(() -> {
            if (!isDone) {
                cancel(new CancellationException("the call was cancelled"));
            }
        });
    }

    /**
     * Stops retrying and fails the future with {@code why}. If the cell may still execute a write, the cause of
     * {@code why} is set to an exception that reports the unknown outcome.
     */
    void cancel(RuntimeException why) {
        WriteOutcome inDoubt = writeInDoubt();
        if (inDoubt != null) {
            why.initCause(inDoubt.cancelled(attempts == null ? null : attempts.lastFailure()));
        }
        fail(why);
    }

    /** Fails the call because the client was closed. */
    void clientClosed() {
        if (tried > 0 && writeInDoubt() != null) {
            attempts().giveUpAfter(new IllegalStateException("this client was closed"));
        } else {
            // Report a definite failure. Otherwise a caller that retries until the outcome is known would never stop.
            fail(Problems.exception(Loop.CLIENT_CLOSED, "not executed: this client was closed"));
        }
    }

    /** Moves this call to {@code next} if {@code follows} accepts its latest attempt. See {@link Failover#leave}. */
    void follow(Address next, Predicate<Attempt> follows) {
        if (!isDone && latest != null && open.contains(latest) && follows.test(latest)) {
            attempts().follow(latest, next);
        }
    }

    /** Fails the call, unless it has already ended. */
    void fail(Throwable why) {
        if (!isDone) {
            finish(null, why);
            end(null, why);
        }
    }

    private void finish(Failover.@Nullable Result result, @Nullable Throwable failure) {
        isDone = true;
        hasFailed = failure != null;
        stopTimer();
        if (interim != null && hasFailed) {
            List.copyOf(open).forEach(Attempt::abandon);
        }
        failover.ended(this, result, failure);
        if (spentKeys != null && write != null) {
            spentKeys.add(write.spentKey());
        }
        if (outcomeListener != null) {
            outcomeListener.accept(failure);
        }
        if (session != null && failure != null) {
            session.failed(this, failure);
        }
    }

    /** Replaces the call's only timer. */
    void setTimer(long delayMs, Runnable step) {
        stopTimer();
        timer = loop.after(Math.max(0, delayMs), step);
    }

    void stopTimer() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /**
     * Returns the time until the deadline. A write that may have been executed is not retried once the cell may have
     * forgotten its key.
     */
    long leftMs(long nowNanos) {
        WriteOutcome inDoubt = writeInDoubt();
        long leftNanos = deadlineNanos - nowNanos;
        return Loop.ceilMs(inDoubt == null ? leftNanos : Math.min(leftNanos, inDoubt.repeatableNanos(nowNanos)));
    }

    /** Returns the state of this write if it may have been executed or may still be executed, and null otherwise. */
    @Nullable
    WriteOutcome writeInDoubt() {
        return write != null && (write.mayHaveExecuted() || !open.isEmpty()) ? write : null;
    }

    /** Records that an attempt has ended without showing whether the cell has executed it. */
    void onInconclusiveAttempt() {
        if (write != null) {
            write.onInconclusiveAttempt();
        }
    }

    private Attempts attempts() {
        if (attempts == null) {
            attempts = new Attempts(failover, this);
        }
        return attempts;
    }

    /** Returns the request of the most recent attempt. */
    ApiRequest currentRequest() {
        return tried <= 1 || retryRequest == null ? request : retryRequest;
    }

    @Nullable
    ApiRequest retryRequest() {
        return retryRequest;
    }

    /** Returns the attempt whose failure causes a retry, or null if none was sent. */
    @Nullable
    Attempt latest() {
        return latest;
    }

    void setLatest(Attempt attempt) {
        latest = attempt;
    }

    /** Returns the number of attempts so far. */
    int tried() {
        return tried;
    }

    /** Returns when the call started to be sent, on the clock {@link Loop#elapsedNanos}. */
    long startNanos() {
        return startNanos;
    }

    boolean isDone() {
        return isDone;
    }
}
