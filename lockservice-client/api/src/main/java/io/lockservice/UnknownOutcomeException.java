package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * It is unknown whether the cell has executed a write. Repeat the call with {@link WriteOption#repeating} to find out. The code is
 * {@code outcome-unknown}. Not to be confused with {@code OutcomeUnknownException}, which belongs to the lower-level
 * {@code LockServiceClient} API.
 */
public final class UnknownOutcomeException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public UnknownOutcomeException(String detail, @Nullable Throwable cause) {
        super("outcome-unknown", detail, cause);
    }
}
