package io.lockservice.client.transport;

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
}
