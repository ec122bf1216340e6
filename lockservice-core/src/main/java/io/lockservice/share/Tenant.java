package io.lockservice.share;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply.Use;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import org.jspecify.annotations.Nullable;

/** Who gets one share: a principal. Callers without credentials are told apart by their connection or, behind it, by their session. */
public record Tenant(Kind kind, String name) {
    /** Callers that cannot be told apart. Each of their requests counts as that of another tenant. */
    public static final Tenant UNKNOWN = new Tenant(Kind.UNKNOWN, ClientCall.ANONYMOUS);

    /** What the name of a tenant stands for. */
    public enum Kind {
        OPERATOR,
        PRINCIPAL,
        SESSION,
        CONNECTION,
        /** A principal as the state knows it, see {@link SessionOwner#endFor}. */
        OWNER,
        /** The directory of a service whose instances were registered without credentials. */
        SERVICE,
        UNKNOWN
    }

    /** The tenant of a {@link ClientCall#principal}, or {@code otherwise} if that is anonymous. */
    public static Tenant of(String principal, Tenant otherwise) {
        if (principal.equals(ClientCall.ANONYMOUS)) {
            return otherwise;
        }
        return new Tenant(
                ClientCall.isOperator(principal) ? Kind.OPERATOR : Kind.PRINCIPAL, ClientCall.nameOf(principal));
    }

    /** The tenant that makes a call. */
    public static Tenant of(ClientCall call) {
        String session = call.request() instanceof Request.KeepAlive keepAlive ? keepAlive.session() : call.session();
        return of(call.principal(), session == null ? UNKNOWN : new Tenant(Kind.SESSION, session));
    }

    /** Whether this is one caller, and not {@link #UNKNOWN}. */
    public boolean isKnown() {
        return kind != Kind.UNKNOWN;
    }

    /** Whether this tenant is authenticated. */
    public boolean isPrincipal() {
        return kind == Kind.PRINCIPAL || kind == Kind.OPERATOR;
    }

    /** Whether this is the principal with that name. */
    public boolean is(String principal) {
        return kind == Kind.OWNER
                ? name.equals(SessionOwner.endFor(principal))
                : isPrincipal() && name.equals(principal);
    }

    /** This tenant as a user of a quota. */
    public Use using(String quota, long amount) {
        String shown = switch (kind) {
            case SESSION -> Use.SESSION;
            case CONNECTION -> Use.CONNECTION;
            case OWNER -> Use.OWNER;
            case SERVICE -> Use.NODE;
            case OPERATOR, PRINCIPAL, UNKNOWN -> Use.PRINCIPAL;
        };
        return new Use(quota, shown, name, amount);
    }

    /** Replaces the generated method, as {@link #hashCode} does. Every call needs both, and those are slow until they are compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Tenant that && kind == that.kind && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
