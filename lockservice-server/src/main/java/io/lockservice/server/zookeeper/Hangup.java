package io.lockservice.server.zookeeper;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;

/** The connection has to end. The client then connects again, perhaps to another replica, and learns whether its session lives. */
final class Hangup extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean needsAttention;

    /** For a cause that an operator should see in the log. The protocol has no way to tell it to the client. */
    Hangup(String reason) {
        this(reason, true);
    }

    Hangup(Problem problem) {
        this(
                problem.detail(),
                problem.code() != ProblemCode.SESSION_EXPIRED && problem.code() != ProblemCode.NO_LEADER);
    }

    Hangup(String reason, boolean needsAttention) {
        super(reason, null, false, false);
        this.needsAttention = needsAttention;
    }

    boolean needsAttention() {
        return needsAttention;
    }
}
