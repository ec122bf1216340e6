package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;
import org.jspecify.annotations.Nullable;

/**
 * The connection has to end. The client then connects again, perhaps to another replica, and learns whether its session lives. The protocol
 * cannot tell it the cause, so the log does.
 */
public final class Disconnect extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final @Nullable Reason reason;
    private final transient @Nullable Problem problem;

    /** {@code why} says what is wrong and what to do, with the name of the setting if there is one. It may quote the client. */
    public Disconnect(Reason reason, String why) {
        this(reason, why, null);
    }

    /** For a refusal that the protocol has no error for. */
    public Disconnect(Problem problem) {
        this(Reason.of(problem), ErrorReply.explain(problem), problem);
    }

    private Disconnect(@Nullable Reason reason, String why, @Nullable Problem problem) {
        super(why, null, false, false);
        this.reason = reason;
        this.problem = problem;
    }

    /** The client has left, or has asked for the end. Only this end has no line in the log. */
    public static Disconnect byClient() {
        return new Disconnect(null, "the client has left", null);
    }

    /** Null only for {@link #byClient}. */
    public @Nullable Reason reason() {
        return reason;
    }

    public @Nullable Problem problem() {
        return problem;
    }
}
