package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the cell did not serve a call before its timeout. The call had no effect, so you can try again later. The error code is
 * {@code unavailable}.
 */
public final class UnavailableException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a detail message. */
    public UnavailableException(String detail, @Nullable Throwable cause) {
        super("unavailable", detail, cause);
    }
}
