package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.check.Check;
import org.jspecify.annotations.Nullable;

/**
 * What a caller may do apart from ACLs: operators run the cell, and a session belongs to the principal that opened it. Checked
 * by the replica that receives the request, because the replicated state does not know who is an operator.
 */
public final class Access {
    private Access() {}

    /** Why {@code caller} may not make {@code call}, or null if it may. ACLs can still refuse the call. */
    public static @Nullable Problem refusal(Identity caller, ClientCall call) {
        String session = call.session();
        return session == null || SessionOwner.mayUse(session, caller.principal())
                ? refusal(call.request(), caller)
                : notYours(caller);
    }

    private static @Nullable Problem refusal(Request request, Identity caller) {
        if (request instanceof Request.KeepAlive keepAlive) {
            return SessionOwner.mayUse(keepAlive.session(), caller.principal()) ? null : notYours(caller);
        } else if (caller.isOperator()) {
            return null;
        } else if (request instanceof Request.CloseSession close) {
            return SessionOwner.mayUse(close.session(), caller.principal()) ? null : notYours(caller);
        } else if (request instanceof Request.GetSession get) {
            return SessionOwner.mayUse(get.session(), caller.principal()) ? null : notYours(caller);
        } else if (request instanceof Request.GetUsage usage) {
            boolean isOwn = caller.principal().equals(usage.principal());
            // Everybody who knows the id of an anonymous session may use it.
            return isOwn && !caller.principal().equals(ClientCall.ANONYMOUS) ? null : operatorsOnly(caller);
        } else if (request instanceof Request.Administer
                || request instanceof Request.ForceRelease
                || request instanceof Request.Govern
                || request instanceof Request.CheckAcls) {
            return operatorsOnly(caller);
        } else if (request instanceof Request.ListSessions && caller.principal().equals(ClientCall.ANONYMOUS)) {
            // Everybody who knows the id of an anonymous session may use it.
            return operatorsOnly(caller);
        } else if (request instanceof Request.Read || request instanceof Request.Write) {
            // The replicated state checks ACLs, and refuses a request for which it has no rule.
            return null;
        }
        return new Problem(ProblemCode.PERMISSION_DENIED, Check.noCaseFor(request));
    }

    /** The refusal of what only operators may do. */
    public static Problem operatorsOnly(Identity caller) {
        return new Problem(
                ProblemCode.PERMISSION_DENIED,
                "only operators may do this, and '" + caller.principal()
                        + "' is not one; security.operators in the configuration of the cell lists them");
    }

    private static Problem notYours(Identity caller) {
        return new Problem(
                ProblemCode.PERMISSION_DENIED,
                "the session belongs to another principal than '" + caller.principal() + "'; open your own");
    }
}
