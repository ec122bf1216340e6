package io.lockservice.client.internal;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.Operation;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.client.Problems;
import io.lockservice.client.SessionExpiredException;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The client's retry policy beyond a single call: which waits continue, how releases are retried, and what is logged. */
public final class Retries {
    private static final long FIRST_PAUSE_MS = 100;
    private static final long MAX_PAUSE_MS = 2_000;
    private static final long SPREAD_MS = 1_000;

    /** A reason is logged again if the cell has not given it for this long. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int MAX_REASONS = 100;

    /** The maximum number of warnings in {@link #OUTAGE_NANOS}. Thousands of waits may meet the same outage. */
    private static final int MAX_OUTAGE_WARNINGS = 10;

    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long PATIENCE_MS = 1_800;

    /** A client that needs longer to start has little CPU time. */
    private static final long SLOW_START_MS = 2_000;

    /** The first call loads about as many classes as the start, and may open a connection to each replica. */
    private static final int STARTS_FOR_FIRST_CALL = 3;

    private static final Set<ProblemCode> TEMPORARY =
            Set.of(ProblemCode.QUOTA_EXCEEDED, ProblemCode.STORAGE_FULL, ProblemCode.SEQUENCER_INVALID);

    private final Loop loop;
    private final long operationTimeoutMs;
    private final boolean getsNewTokens;
    private final Random random;
    private final Backoff pauses;
    private final Supplier<String> keys;

    /** When each reason was last given, the oldest first. */
    private final Map<String, Long> reasons = new LinkedHashMap<>();

    private int outageWarnings;
    private long firstOutageWarningNanos;
    private long answers;
    private long lastAnswerMs;
    private volatile long firstCallMs;
    private @Nullable Boolean isConnected;
    private final List<Consumer<Boolean>> connectionListeners = new ArrayList<>();
    private @Nullable Throwable outage;
    private @Nullable LockServiceException refusedIdentity;

    /** {@code keys} returns new idempotency keys. All methods must be called on {@code loop}. */
    public Retries(Loop loop, long operationTimeoutMs, boolean getsNewTokens, Random random, Supplier<String> keys) {
        this.loop = loop;
        this.operationTimeoutMs = operationTimeoutMs;
        this.random = random;
        this.pauses = backoff(FIRST_PAUSE_MS, MAX_PAUSE_MS);
        this.getsNewTokens = getsNewTokens;
        this.keys = keys;
    }

    /** Says how long this client took to start, so that it does not take its own slowness for a dead cell. Any thread. */
    public void startTook(long ms) {
        firstCallMs = ms > SLOW_START_MS ? STARTS_FOR_FIRST_CALL * ms : 0;
    }

    /** The timeout of a call that begins now, and has none of its own. */
    public long callTimeoutMs() {
        return isNew() ? Math.max(operationTimeoutMs, firstCallMs) : operationTimeoutMs;
    }

    private boolean isNew() {
        return !wasAccepted() && outage == null;
    }

    /** A replica has accepted this client's credentials. */
    public void identityAccepted() {
        answers++;
        refusedIdentity = null;
    }

    /** The cell has given a final answer. {@code tookMs} is negative if the call has waited there. */
    public void answered(long tookMs) {
        identityAccepted();
        outage = null;
        connected(true);
        lastAnswerMs = tookMs < 0 ? lastAnswerMs : tookMs;
    }

    /** A call has failed at all replicas. */
    public void metOutage(@Nullable Throwable lastFailure) {
        outage = lastFailure;
        connected(false);
    }

    /** Tells {@code listener} whether the cell answers: now if that is known, and after each change. */
    public void addConnectionListener(Consumer<Boolean> listener) {
        connectionListeners.add(listener);
        if (isConnected != null) {
            listener.accept(isConnected);
        }
    }

    /** Undoes {@link #addConnectionListener}. */
    public void removeConnectionListener(Consumer<Boolean> listener) {
        connectionListeners.remove(listener);
    }

    private void connected(boolean now) {
        if (isConnected == null || isConnected != now) {
            isConnected = now;
            connectionListeners.forEach(each -> each.accept(now));
        }
    }

    /** Why the cell does not answer; null if no call has failed at all replicas since its last answer. */
    public @Nullable Throwable outage() {
        return outage;
    }

    /** The number of the cell's final answers. */
    public long answers() {
        return answers;
    }

    /**
     * After how much silence a caller in a hurry takes the cell for unavailable. The first call gets more than its timeout, because it may
     * load classes for seconds.
     */
    public long patienceMs() {
        return isNew()
                ? callTimeoutMs() + PATIENCE_MS
                : Math.max(PATIENCE_MS, 2 * Math.min(lastAnswerMs, operationTimeoutMs));
    }

    /** A replica has answered with 401. */
    public void identityRefused(LockServiceException refusal) {
        refusedIdentity = refusal;
    }

    /** Whether the cell has ever accepted this client. If it never has, a 401 is a mistake in the settings, and not a late token. */
    public boolean wasAccepted() {
        return answers > 0;
    }

    /** Whether a 401 probably means that the next token is late. */
    public boolean expectsToken() {
        return wasAccepted() && getsNewTokens;
    }

    /** Text to add to a failure that only says that an answer is missing. Empty unless the cell refuses this client. */
    public String becauseOfIdentity() {
        return refusedIdentity == null ? "" : "; the cell refuses this client: " + refusedIdentity.getMessage();
    }

    /** Whether a wait or a watch goes on after this failure. */
    public boolean goesOn(Throwable failure) {
        Finality finality = Finality.of(failure);
        return finality == Finality.UNANSWERED || (finality == Finality.UNAUTHENTICATED && wasAccepted());
    }

    /** Whether the same call can succeed later, perhaps with another session or grant. Such an error ends no candidacy. */
    public boolean isTemporary(Throwable failure) {
        if (failure instanceof SessionExpiredException over) {
            return !over.closedHere();
        }
        return goesOn(failure)
                || (failure instanceof LockServiceException said && said.outcomeUnknown())
                || Problems.isCode(failure, TEMPORARY)
                || Problems.isCode(failure, "lock-lost");
    }

    /** Returns the pause in milliseconds after {@code failures} failures in a row. */
    public long pauseMs(int failures) {
        return pauses.delayMs(failures);
    }

    /** The pause after a broken poll, because all clients of a replica lose it at the same moment. */
    public long spreadMs() {
        return spreadMs(SPREAD_MS);
    }

    /** The same, but at most {@code spareMs}. */
    public long spreadMs(long spareMs) {
        return (long) (random.nextDouble() * Math.min(SPREAD_MS, spareMs));
    }

    /** Pauses of another length. They use the client's random numbers, so that a seed repeats them in tests. Thread-safe. */
    public Backoff backoff(long firstMs, long maxMs) {
        return new Backoff(firstMs, maxMs, random);
    }

    /** The deadline of a call, in milliseconds. */
    public long operationTimeoutMs() {
        return operationTimeoutMs;
    }

    /**
     * Logs a failure that is retried. A reason of the cell is a warning once, whichever parts of the client meet it. Any other
     * failure is a warning as {@link Backoff#logLevel} says.
     */
    public void report(System.Logger log, String what, Throwable failure, int failures) {
        LockServiceException refusal = refusalIn(failure);
        boolean warns = Finality.of(failure) != Finality.ENDED
                && (refusal == null
                        ? Backoff.logLevel(failures) == System.Logger.Level.WARNING && mayWarnOfOutage()
                        : isNew(refusal));
        // The exception advises a repeat with its key, which is not the reader's job.
        String reason = failure instanceof OutcomeUnknownException unknown
                ? unknown.code() + ": " + lastAttempt(unknown)
                : failure.getMessage();
        log.log(warns ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG, what + ": " + reason);
    }

    /** Says why the last attempt of a write failed, without advice. */
    public static String lastAttempt(OutcomeUnknownException unknown) {
        Throwable cause = unknown.getCause();
        return "the last attempt: " + (cause == null ? "no answer" : cause.getMessage());
    }

    /**
     * Releases a resource, with as many calls of {@code attempt} as it takes. An attempt succeeds if the resource is gone.
     *
     * @param what for the log, such as "the lock of /ls/local/job"
     */
    public GivingBack giveBack(String what, Supplier<Future<?>> attempt) {
        return new GivingBack(this, loop, what, attempt).begun();
    }

    /**
     * Releases a resource with one write. The write keeps its idempotency key until the cell has judged it, so that no late duplicate releases what the program gets afterwards.
     *
     * @param gone the refusals which say that there is nothing to release
     */
    public GivingBack giveBack(
            String what, Function<Operation, Future<?>> run, Operation write, Set<ProblemCode> gone) {
        return giveBack(what, new Supplier<>() {
            private @Nullable Operation unsettled;

            @Override
            public Future<?> get() {
                Operation next =
                        unsettled == null ? write.idempotencyKey(keys.get()).firstWithItsKey() : unsettled;
                return run.apply(next).transform(result -> {
                    if (result.succeeded() || Problems.isCode(result.cause(), gone)) {
                        return Future.succeededFuture();
                    }
                    String key = next.key();
                    unsettled = key == null || Finality.of(result.cause()).settles() ? null : write.idempotencyKey(key);
                    return Future.failedFuture(result.cause());
                });
            }
        });
    }

    private boolean mayWarnOfOutage() {
        if (outageWarnings == 0 || loop.nanoTime() - firstOutageWarningNanos > OUTAGE_NANOS) {
            outageWarnings = 0;
            firstOutageWarningNanos = loop.nanoTime();
        }
        return ++outageWarnings <= MAX_OUTAGE_WARNINGS;
    }

    private boolean isNew(LockServiceException refusal) {
        // Times and counts change from one answer to the next.
        String reason = refusal.code() + refusal.detail().replaceAll("[0-9]", "");
        long nowNanos = loop.nanoTime();
        Long lastNanos = reasons.remove(reason);
        reasons.put(reason, nowNanos);
        if (reasons.size() > MAX_REASONS) {
            reasons.remove(reasons.keySet().iterator().next());
        }
        return lastNanos == null || nowNanos - lastNanos > FORGET_NANOS;
    }

    /** The cell's refusal, also if it is only the last that happened to a write with an unknown outcome. */
    private static @Nullable LockServiceException refusalIn(Throwable failure) {
        if (failure.getCause() instanceof LockServiceException cause
                && Finality.of(cause) == Finality.UNAUTHENTICATED) {
            return cause;
        }
        return failure instanceof LockServiceException refusal && Finality.of(failure) != Finality.UNANSWERED
                ? refusal
                : null;
    }
}
