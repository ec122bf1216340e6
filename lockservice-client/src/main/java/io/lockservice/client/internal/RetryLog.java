package io.lockservice.client.internal;

import io.lockservice.client.Backoff;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Loop;
import io.lockservice.client.OutcomeUnknownException;
import io.lockservice.text.LogThrottle;
import org.jspecify.annotations.Nullable;

/** Logs the failures that a client retries, without flooding the log during an outage. Confined to the loop. */
public final class RetryLog {
    /** Each reason of the cell is a warning once in ten minutes. */
    private final LogThrottle reasons;

    /** Thousands of waits may meet the same outage. */
    private final LogThrottle outages;

    RetryLog(Loop loop) {
        reasons = new LogThrottle(600_000, 100, 1, loop::nanoTime);
        outages = new LogThrottle(10_000, 10, 10, loop::nanoTime);
    }

    /**
     * Logs a failure that is retried. A reason of the cell is a warning once, whichever parts of the client meet it. Any other
     * failure is a warning as {@link Backoff#logLevel} says.
     */
    void report(System.Logger log, String what, Throwable failure, int failures) {
        LockServiceException refusal = refusalIn(failure);
        boolean warns = Finality.of(failure) != Finality.ENDED
                && (refusal == null
                        ? Backoff.logLevel(failures) == System.Logger.Level.WARNING && outages.isDue("")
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

    private boolean isNew(LockServiceException refusal) {
        // Times and counts change from one response to the next.
        return reasons.isDue(refusal.code() + refusal.detail().replaceAll("[0-9]", ""));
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
