package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.security.AuditDescription;
import org.jspecify.annotations.Nullable;

/** A request gets an error, and the connection goes on. */
public final class ErrorReply extends RuntimeException {
    /** The action in the audit log. */
    public static final String AUDIT_ACTION = "zookeeper";

    private static final long serialVersionUID = 1;

    private final ErrorCode code;
    private final @Nullable Reason reason;

    /** For an ordinary result, which ZooKeeper gives too. */
    public ErrorReply(ErrorCode code) {
        this(code, null, code.name());
    }

    /** For an error that a limit or a setting causes. The client gets only the number, so the log has {@code why}, with the setting. */
    public ErrorReply(ErrorCode code, @Nullable Reason reason, String why) {
        super(why, null, false, false);
        this.code = code;
        this.reason = reason;
    }

    /** The error for a problem of the cell. See {@link ErrorCode#of} for those that end the connection. */
    public static ErrorReply of(Problem problem) {
        ErrorCode code = ErrorCode.of(problem);
        return switch (code) {
            case BAD_ARGUMENTS, QUOTA_EXCEEDED, UNIMPLEMENTED ->
                new ErrorReply(code, Reason.of(problem), explain(problem));
            default -> new ErrorReply(code);
        };
    }

    /** The words of the cell, and the setting if they lack it. */
    static String explain(Problem problem) {
        Problem.Extras extras = problem.extras() instanceof Problem.InOperation part ? part.extras() : problem.extras();
        if (extras instanceof Problem.Limit) {
            return problem.detail() + " (files.maxContentBytes)";
        }
        return problem.extras() instanceof Problem.Quota quota
                        && !problem.detail().contains(quota.quota())
                ? problem.detail() + " (" + quota.quota() + ")"
                : problem.detail();
    }

    /** Reports a refusal to the door, which keeps the audit log and counts for all ports. */
    public static void report(Caller caller, Problem problem, @Nullable Request request) {
        caller.refused(problem, request, new AuditDescription(AUDIT_ACTION, ""), null);
    }

    /** The error for a problem, which is reported too. */
    public static ErrorReply reported(Caller caller, Problem problem, @Nullable Request request) {
        ErrorReply reply = of(problem);
        report(caller, problem, request);
        return reply;
    }

    public ErrorCode code() {
        return code;
    }

    /** Null for an ordinary result. */
    public @Nullable Reason reason() {
        return reason;
    }
}
