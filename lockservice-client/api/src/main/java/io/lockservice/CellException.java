package io.lockservice;

import org.jspecify.annotations.Nullable;

/** Thrown when a call fails. The call had no effect, unless this exception is an {@link UnknownOutcomeException}. */
public class CellException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;

    /** Creates an exception with an error {@link #code} and a detail message. */
    public CellException(String code, String detail, @Nullable Throwable cause) {
        super(code + ": " + detail, cause);
        this.code = code;
    }

    /**
     * Returns the error code. It comes either from the HTTP API, such as {@code permission-denied}, or from the client itself, such as
     * {@code closed}.
     */
    public final String code() {
        return code;
    }
}
