package io.lockservice;

import org.jspecify.annotations.Nullable;

/**
 * A lock is not held any more. The code is {@code lock-lost} from {@link Hold#close}, and {@code sequencer-invalid} if the cell has refused
 * a fenced write. Not to be confused with {@code LostLockException} of the full client.
 */
public final class LockLostException extends CellException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the code {@code lock-lost} or {@code sequencer-invalid}, and an explanation. */
    public LockLostException(String code, String detail, @Nullable Throwable cause) {
        super(code, detail, cause);
    }
}
