package io.lockservice.server.zookeeper.wire;

import io.lockservice.api.Problem;
import io.lockservice.api.Request;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.security.Audited;
import org.jspecify.annotations.Nullable;

/** A request gets an error, and the connection goes on. */
public final class ErrorReply extends RuntimeException {
    /** The action in the audit log. */
    public static final String AUDIT_ACTION = "zookeeper";

    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public ErrorReply(ErrorCode code) {
        super(code.name(), null, false, false);
        this.code = code;
    }

    /** Reports a refusal to the logs, because the client gets only a number. */
    public static void report(Caller caller, Problem problem, @Nullable Request request) {
        caller.refused(problem, request, new Audited(AUDIT_ACTION, ""), null);
    }

    /** The error for a problem, which is reported too. */
    public static ErrorReply reported(Caller caller, Problem problem, @Nullable Request request) {
        ErrorReply reply = new ErrorReply(ErrorCode.of(problem));
        report(caller, problem, request);
        return reply;
    }

    public ErrorCode code() {
        return code;
    }
}
