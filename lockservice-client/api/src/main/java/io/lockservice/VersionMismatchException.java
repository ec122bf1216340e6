package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * A condition on a file's version or existence did not hold, so nothing was changed. Read the file again. The code is
 * {@code generation-mismatch}.
 */
public final class VersionMismatchException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public VersionMismatchException(String detail, @Nullable Throwable cause) {
        super("generation-mismatch", detail, cause);
    }
}
