package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A caller, as far as it is authenticated.
 *
 * @param principal its name in ACLs
 * @param isOperator whether it may run the cell: change the members, move leadership, force locks free, make backups, and see
 *     and end the sessions of others
 * @param credentials what it has authenticated with
 * @param expiresAtMs when they end, in milliseconds since 1970; {@link Long#MAX_VALUE} if they do not
 * @param checkedWith the hash of its static token, or of the key of its JWT, which can both be deleted; else empty
 * @param certificates the chain of its client certificate, which can be revoked; else empty
 */
public record Identity(
        String principal,
        boolean isOperator,
        Credentials credentials,
        long expiresAtMs,
        String checkedWith,
        List<X509Certificate> certificates) {
    /** Every caller of a cell that is open to all. */
    public static final Identity EVERYBODY = new Identity(ClientCall.ANONYMOUS, true, Credentials.NONE, Long.MAX_VALUE);

    /** A caller that is not authenticated. */
    public static final Identity NOBODY = new Identity(ClientCall.ANONYMOUS, false, Credentials.NONE, 0);

    /** A caller with credentials that only time can end. */
    public Identity(String principal, boolean isOperator, Credentials credentials, long expiresAtMs) {
        this(principal, isOperator, credentials, expiresAtMs, "", List.of());
    }

    /** The kinds of credentials. */
    public enum Credentials {
        NONE,
        CERTIFICATE,
        TOKEN,
        JWT
    }

    /** The principal for the replicated state. ACLs do not apply to authenticated operators. */
    public String inCell() {
        return isOperator && credentials != Credentials.NONE ? ClientCall.operator(principal) : principal;
    }
}
