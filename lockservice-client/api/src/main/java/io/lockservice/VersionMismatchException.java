package io.lockservice;

import org.jspecify.annotations.Nullable;

/** A file is not as a condition demands, so nothing was changed. Read it again. Its code is {@code generation-mismatch}. */
public final class VersionMismatchException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public VersionMismatchException(String detail, @Nullable Throwable cause) {
        super("generation-mismatch", detail, cause);
    }
}
