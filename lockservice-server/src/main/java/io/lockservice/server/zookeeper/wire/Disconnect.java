package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import org.jspecify.annotations.Nullable;

/** The connection has to end. The client then connects again, perhaps to another replica, and learns whether its session lives. */
public final class Disconnect extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean needsAttention;
    private final transient @Nullable Problem problem;

    /** For a cause that an operator should see in the log. The protocol has no way to tell it to the client. */
    public Disconnect(String reason) {
        this(reason, true);
    }

    /** For a refusal that the protocol has no error for. */
    public Disconnect(Problem problem) {
        super(problem.detail(), null, false, false);
        this.needsAttention = problem.code() != ProblemCode.SESSION_EXPIRED && problem.code() != ProblemCode.NO_LEADER;
        this.problem = problem;
    }

    public Disconnect(String reason, boolean needsAttention) {
        super(reason, null, false, false);
        this.needsAttention = needsAttention;
        this.problem = null;
    }

    @Nullable
    public Problem problem() {
        return problem;
    }

    public boolean needsAttention() {
        return needsAttention;
    }
}
