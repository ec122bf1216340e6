package io.lockservice.server.security;

import io.lockservice.api.ClientCall;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A caller, as far as it has proved who it is.
 *
 * @param principal its name in ACLs
 * @param isOperator whether it may run the cell: change the members, move leadership, force locks free, make backups, and see
 *     and end the sessions of others
 * @param proof how it proved its name
 * @param expiresAtMs when the proof ends, in milliseconds since 1970; {@link Long#MAX_VALUE} if it does not
 * @param checkedWith the hash of its static token, or of the key of its JWT, which can both be deleted; else empty
 * @param certificates the chain of its client certificate, which can be withdrawn; else empty
 */
public record Identity(
        String principal,
        boolean isOperator,
        Proof proof,
        long expiresAtMs,
        String checkedWith,
        List<X509Certificate> certificates) {
    /** Every caller of a cell that is open to all. */
    public static final Identity EVERYBODY = new Identity(ClientCall.ANONYMOUS, true, Proof.NONE, Long.MAX_VALUE);

    /** A caller who could not prove who it is. */
    public static final Identity NOBODY = new Identity(ClientCall.ANONYMOUS, false, Proof.NONE, 0);

    /** A caller with a proof that only time can end. */
    public Identity(String principal, boolean isOperator, Proof proof, long expiresAtMs) {
        this(principal, isOperator, proof, expiresAtMs, "", List.of());
    }

    /** How a caller proves its name. */
    public enum Proof {
        NONE,
        CERTIFICATE,
        TOKEN,
        JWT
    }

    /** The principal for the replicated state. ACLs do not apply to operators who have proved their name. */
    public String inCell() {
        return isOperator && proof != Proof.NONE ? ClientCall.operator(principal) : principal;
    }
}
