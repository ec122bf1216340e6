package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the client cannot tell whether the cell executed a write. To find out, retry the call with {@link WriteOption#repeating}. The
 * error code is {@code outcome-unknown}. Not to be confused with {@code OutcomeUnknownException}, which belongs to the lower-level
 * {@code LockServiceClient} API.
 */
public final class UnknownOutcomeException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a detail message. */
    public UnknownOutcomeException(String detail, @Nullable Throwable cause) {
        super("outcome-unknown", detail, cause);
    }
}
