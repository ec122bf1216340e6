package io.lockservice;

import org.jspecify.annotations.Nullable;

/** The cell did not serve the call in time, and the call has had no effect. Try again later. Its code is {@code unavailable}. */
public final class UnavailableException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public UnavailableException(String detail, @Nullable Throwable cause) {
        super("unavailable", detail, cause);
    }
}
