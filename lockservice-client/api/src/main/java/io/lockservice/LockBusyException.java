package io.lockservice;

import org.jspecify.annotations.Nullable;

/** The lock was not free in time: somebody holds it, or its lock-delay has not ended. The code is {@code lock-held}. */
public final class LockBusyException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with an explanation. */
    public LockBusyException(String detail, @Nullable Throwable cause) {
        super("lock-held", detail, cause);
    }
}
