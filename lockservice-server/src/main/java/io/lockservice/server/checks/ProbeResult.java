package io.lockservice.server.checks;

/**
 * The outcome of one attempt to check an instance.
 *
 * @param reason why it did not pass. Never contains anything that the instance has sent, except an HTTP status
 */
record ProbeResult(Kind kind, String reason) {
    static final ProbeResult PASSED = new ProbeResult(Kind.PASSED, "");

    enum Kind {
        PASSED,
        FAILED,
        /** No reply came. That does not count until another replica confirms it, because this one may be cut off. */
        UNREACHED
    }

    static ProbeResult failed(String reason) {
        return new ProbeResult(Kind.FAILED, reason);
    }

    static ProbeResult unreached(String reason) {
        return new ProbeResult(Kind.UNREACHED, reason);
    }
}
