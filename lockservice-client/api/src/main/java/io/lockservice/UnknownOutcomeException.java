package io.lockservice;

import org.jspecify.annotations.Nullable;

/** The cell may have executed a write. {@link WriteOption#repeating} finds out. Its code is {@code outcome-unknown}. Not to be confused with {@code OutcomeUnknownException} of the full client. */
public final class UnknownOutcomeException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public UnknownOutcomeException(String detail, @Nullable Throwable cause) {
        super("outcome-unknown", detail, cause);
    }
}
