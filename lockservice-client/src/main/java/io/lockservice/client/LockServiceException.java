package io.lockservice.client;

import io.lockservice.client.transport.Response;
import org.jspecify.annotations.Nullable;

/** The cell refused a call, or the client could not complete it. */
public class LockServiceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private transient @Nullable Response response;

    /** Creates an exception with a {@link #code()} and an explanation. */
    public LockServiceException(String code, String detail) {
        this(code, detail, null);
    }

    /** Creates an exception with a {@link #code()}, an explanation and a cause. */
    public LockServiceException(String code, String detail, @Nullable Throwable cause) {
        super(code + ": " + detail, cause);
        this.code = code;
    }

    /**
     * The kind of failure: a problem code of the HTTP API, such as {@code lock-held}, or one of the client's own, such
     * as {@code unreachable}.
     */
    public final String code() {
        return code;
    }

    /** What is wrong and what to do about it, in one sentence. */
    public final String detail() {
        String message = getMessage();
        return message == null ? "" : message.substring(code.length() + 2);
    }

    /** The cell's answer, which may contain more than {@link #detail()}; null if there was none. */
    public final @Nullable Response response() {
        return response;
    }

    LockServiceException withResponse(Response answer) {
        response = answer;
        return this;
    }

    /** Whether a write may have been executed although the call failed. If false, it was certainly not executed. */
    public boolean outcomeUnknown() {
        return false;
    }
}
