package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a condition on a file's version or existence was not met. Nothing was changed, so read the file again before you retry. The
 * error code is {@code generation-mismatch}.
 */
public final class VersionMismatchException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with a detail message. */
    public VersionMismatchException(String detail, @Nullable Throwable cause) {
        super("generation-mismatch", detail, cause);
    }
}
