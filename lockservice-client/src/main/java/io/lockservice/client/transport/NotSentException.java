package io.lockservice.client.transport;

import io.lockservice.client.credentials.TlsFailure;

/**
 * The call never reached the replica. So it was not executed, and can safely be sent to another replica.
 *
 * @hidden
 */
public final class NotSentException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Has no stack trace: the exception is frequent if the cell is down, and the cause says enough. */
    public NotSentException(String message, Throwable cause) {
        super(message, cause, false, false);
    }

    static NotSentException of(Call call, Throwable cause) {
        return new NotSentException("cannot reach " + call.address() + ": " + TlsFailure.message(cause), cause);
    }

    /** The failure of a call that was written. With TLS 1.3 a replica may refuse the client's certificate only then. */
    static Throwable ifRefused(Call call, Throwable cause) {
        return TlsFailure.reason(cause) == null ? cause : of(call, cause);
    }
}
