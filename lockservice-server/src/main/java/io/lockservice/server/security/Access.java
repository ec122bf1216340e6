package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.request.Footprint;
import io.lockservice.request.RequestKind;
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

    /** The same for a request without a session, or in one that is known to be the caller's. */
    public static @Nullable Problem refusal(Request request, Identity caller) {
        // Everybody who knows the id of an anonymous session may use it, so only operators may list those.
        boolean isKnown = !caller.principal().equals(ClientCall.ANONYMOUS);
        return switch (RequestKind.of(request).callers()) {
            case ANYBODY -> null;
            case OWNER -> unlessOwner(request, caller);
            case OWNER_OR_OPERATORS -> caller.isOperator() ? null : unlessOwner(request, caller);
            case AUTHENTICATED -> isKnown ? null : unlessOperator(caller);
            case SELF_OR_OPERATORS ->
                isKnown && Footprint.operation(request).target().equals(caller.principal())
                        ? null
                        : unlessOperator(caller);
            case OPERATORS -> unlessOperator(caller);
        };
    }

    private static @Nullable Problem unlessOwner(Request request, Identity caller) {
        return SessionOwner.mayUse(Footprint.operation(request).session(), caller.principal())
                ? null
                : notYours(caller);
    }

    private static @Nullable Problem unlessOperator(Identity caller) {
        return caller.isOperator() ? null : operatorsOnly(caller);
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
