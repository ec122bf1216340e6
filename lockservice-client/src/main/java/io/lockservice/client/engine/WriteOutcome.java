package io.lockservice.client.engine;

import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.Problems;
import io.lockservice.client.transport.Response;
import org.jspecify.annotations.Nullable;

/**
 * Tracks what the client knows about the outcome of one write, and reports an outcome that is unknown. All times are on
 * the clock {@code Loop.elapsedNanos}. This class must be used only on the client's event loop.
 */
final class WriteOutcome {
    private static final long REPEATABLE_NANOS = ApiRequest.REPEATABLE.toNanos();

    private final String key;
    private final long firstSentNanos;

    /** Whether the key has never been sent before this call. */
    private final boolean isKeyNew;

    /** Whether an attempt that is no longer open may have been executed. */
    private boolean mayHaveExecuted;

    private boolean isKeySpent;

    /** Creates the state of a write that starts at {@code nowNanos}. It may repeat an earlier write with the same key. */
    WriteOutcome(ApiRequest write, String key, long nowNanos) {
        Long earlierNanos = write.timing().firstSentNanos();
        this.key = key;
        this.firstSentNanos = earlierNanos == null ? nowNanos : earlierNanos;
        this.isKeyNew = write.key() == null || write.isKeyNew();
        this.mayHaveExecuted = earlierNanos != null;
    }

    /** Records that an attempt has ended without showing whether the cell has executed it. */
    void onInconclusiveAttempt() {
        mayHaveExecuted = true;
    }

    /** Returns whether an attempt that is no longer open may have been executed. */
    boolean mayHaveExecuted() {
        return mayHaveExecuted;
    }

    /** Returns how much longer the cell certainly remembers the key. A later retry could execute the write again. */
    long repeatableNanos(long nowNanos) {
        return firstSentNanos + REPEATABLE_NANOS - nowNanos;
    }

    /**
     * Records that the cell has decided the write. The key is then spent if no copy of the request can still be in
     * flight. A proxy may repeat an HTTP request at another replica while the original is still waiting, but it cannot
     * repeat a request on a channel.
     */
    void onDecided(Response response, int attempts) {
        isKeySpent = attempts == 1 && response.isWhole() && isKeyNew;
    }

    /** Returns the idempotency key if the cell may forget its outcome, and null otherwise. */
    @Nullable
    String spentKey() {
        return isKeySpent ? key : null;
    }

    /** Returns the exception that reports the unknown outcome of a cancelled write. */
    UnknownOutcomeException cancelled(@Nullable Throwable lastFailure) {
        return Problems.unknownOutcome(
                "the call was cancelled before its response. It may have been executed",
                key,
                firstSentNanos,
                lastFailure);
    }

    /** Returns the exception for a write that has received no final response. {@code tries} describes its attempts. */
    UnknownOutcomeException unanswered(String tries, @Nullable Throwable lastFailure, long nowNanos) {
        String advice = repeatableNanos(nowNanos) > 0
                ? "repeat it soon with the same key to find out"
                : "read the current state, because the cell may no longer remember the outcome";
        return Problems.unknownOutcome(
                "no answer" + tries + ". It may have been executed: " + advice, key, firstSentNanos, lastFailure);
    }
}
