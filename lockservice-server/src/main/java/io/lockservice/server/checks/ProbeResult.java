package io.lockservice.server.checks;

import io.lockservice.replica.Message.Finding;

/**
 * The outcome of one attempt to check an instance.
 *
 * @param reason why it did not pass. Never contains anything that the instance has sent, except the number of a status
 */
record ProbeResult(Finding finding, String reason) {
    static final ProbeResult PASSED = new ProbeResult(Finding.PASSED, "");

    static ProbeResult failed(String reason) {
        return new ProbeResult(Finding.FAILED, reason);
    }

    static ProbeResult unreached(String reason) {
        return new ProbeResult(Finding.UNREACHED, reason);
    }

    static ProbeResult unable(String reason) {
        return new ProbeResult(Finding.UNABLE, reason);
    }

    /** Whether the instance itself has replied, so that no other replica has to try. */
    boolean isReply() {
        return finding == Finding.PASSED || finding == Finding.FAILED;
    }
}
