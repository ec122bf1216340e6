package io.lockservice.server.zookeeper;

/** A request gets an error, and the connection goes on. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Code code;

    Refusal(Code code) {
        super(code.name(), null, false, false);
        this.code = code;
    }

    Code code() {
        return code;
    }
}
