package io.lockservice.client;

import org.jspecify.annotations.Nullable;

/**
 * The deadline passed without an answer, and the write may or may not have been executed. To find out, repeat it with
 * the same {@link #idempotencyKey()}: see {@link Operation#settling}.
 */
public final class OutcomeUnknownException extends LockServiceException {
    private static final long serialVersionUID = 1L;

    private final String idempotencyKey;
    private final long firstSentNanos;

    /**
     * Creates an exception for a write.
     *
     * @param idempotencyKey the key of all attempts
     * @param firstSentNanos when the first attempt was sent, by {@link Loop#elapsedNanos}
     */
    public OutcomeUnknownException(
            String detail, String idempotencyKey, long firstSentNanos, @Nullable Throwable cause) {
        super("outcome-unknown", detail, cause);
        this.idempotencyKey = idempotencyKey;
        this.firstSentNanos = firstSentNanos;
    }

    /** When the first attempt was sent, as a {@link Loop#elapsedNanos} value of the sending client. */
    long firstSentNanos() {
        return firstSentNanos;
    }

    /** The idempotency key of all attempts. */
    public String idempotencyKey() {
        return idempotencyKey;
    }

    @Override
    public boolean outcomeUnknown() {
        return true;
    }
}
