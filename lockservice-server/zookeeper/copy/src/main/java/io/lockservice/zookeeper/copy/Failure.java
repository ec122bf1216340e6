package io.lockservice.zookeeper.copy;

/** Ends the command with a message and an exit status. */
final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    private Failure(String message, int status) {
        super(message);
        this.status = status;
    }

    static Failure of(String message) {
        return new Failure(message, 1);
    }

    static Failure usage(String message) {
        return new Failure(message, 2);
    }

    static Failure obstacles(String message) {
        return new Failure(message, 3);
    }

    int status() {
        return status;
    }
}
