package io.lockservice.server.checks;

/**
 * The outcome of one attempt to check an instance.
 *
 * @param reason why it did not pass. Never contains anything that the instance has sent, except an HTTP status
 */
record Outcome(Kind kind, String reason) {
    static final Outcome PASSED = new Outcome(Kind.PASSED, "");

    enum Kind {
        PASSED,
        FAILED,
        /** No reply came. That counts for nothing until another replica confirms it, because this one may be cut off. */
        UNREACHED
    }

    static Outcome failed(String reason) {
        return new Outcome(Kind.FAILED, reason);
    }

    static Outcome unreached(String reason) {
        return new Outcome(Kind.UNREACHED, reason);
    }
}
