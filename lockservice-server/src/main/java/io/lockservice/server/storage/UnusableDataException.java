package io.lockservice.server.storage;

/** What a directory contains rules out its use. Another attempt ends in the same way until an operator has acted. */
public class UnusableDataException extends DataDirectoryException {
    private static final long serialVersionUID = 1L;

    /** {@code message} tells the operator what is wrong and what to do. */
    public UnusableDataException(String message) {
        super(message);
    }

    UnusableDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
