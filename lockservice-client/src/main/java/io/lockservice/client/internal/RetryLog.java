package io.lockservice.client.internal;

import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.OutcomeUnknownException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Logs the failures that a client retries, without flooding the log during an outage. Confined to the loop. */
public final class RetryLog {
    /** A reason is logged again if the cell has not given it for this long. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final int MAX_REASONS = 100;

    /** The maximum number of warnings in {@link #OUTAGE_NANOS}. Thousands of waits may meet the same outage. */
    private static final int MAX_OUTAGE_WARNINGS = 10;

    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Loop loop;

    /** When each reason was last given, the oldest first. */
    private final Map<String, Long> reasons = new LinkedHashMap<>();

    private int outageWarnings;
    private long firstOutageWarningNanos;

    RetryLog(Loop loop) {
        this.loop = loop;
    }

    /**
     * Logs a failure that is retried. A reason of the cell is a warning once, whichever parts of the client meet it. Any other
     * failure is a warning as {@link Backoff#logLevel} says.
     */
    void report(System.Logger log, String what, Throwable failure, int failures) {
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
