package io.lockservice.server.tls;

import io.lockservice.credentials.Pem;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The certificates that no longer count. The operator's file is as trusted as that of the authority, and can only refuse. So nobody
 * checks the signature of a revocation list, and a list also counts after its next update was due.
 *
 * @param keys of the certificates in the file. A renewed certificate keeps its key, so the key also withdraws the earlier ones
 * @param lists the revocation lists of authorities (RFC 5280, section 5)
 */
record Withdrawn(Set<PublicKey> keys, List<X509CRL> lists) {
    /** Reads certificates and revocation lists in PEM format, or one list in the format DER, in which authorities publish it. */
    static Withdrawn parse(byte[] file) {
        Pem pem = new Pem(file);
        Set<PublicKey> keys =
                pem.blocks(Pem.CERTIFICATE).stream().map(Pem.Block::publicKey).collect(Collectors.toUnmodifiableSet());
        List<X509CRL> lists = pem.blocks(Pem.CRL).stream().map(Pem.Block::crl).toList();
        return new Withdrawn(keys, keys.isEmpty() && lists.isEmpty() && !pem.isEmpty() ? List.of(ofDer(file)) : lists);
    }

    private static X509CRL ofDer(byte[] file) {
        try {
            return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(file));
        } catch (GeneralSecurityException other) {
            throw new IllegalArgumentException(
                    "has neither certificates in PEM format nor a revocation list; `lockctl certs --withdraw NAME` writes such a file",
                    other);
        }
    }

    /**
     * Whether the owner of {@code chain} is refused. A key counts only for the owner's own certificate: whoever appends the file of a
     * client also appends the intermediate certificates in it, and does not mean to withdraw those.
     */
    boolean contains(List<X509Certificate> chain) {
        if (!keys.isEmpty() && !chain.isEmpty() && keys.contains(chain.get(0).getPublicKey())) {
            return true;
        }
        return !lists.isEmpty()
                && lists.stream().anyMatch(list -> chain.stream().anyMatch(list::isRevoked));
    }

    /** How many entries the file has. */
    int size() {
        return keys.size()
                + lists.stream()
                        .map(X509CRL::getRevokedCertificates)
                        .mapToInt(entries -> entries == null ? 0 : entries.size())
                        .sum();
    }
}
