package io.lockservice.server.tls;

import io.lockservice.credentials.Pem;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The revoked certificates. The operator's file is as trusted as that of the CA, and can only refuse. So nobody
 * checks the signature of a revocation list, and a list also counts after its next update was due.
 *
 * @param keys of the certificates in the file. A renewed certificate keeps its key, so the key also revokes the earlier ones
 * @param lists the revocation lists of CAs (RFC 5280, section 5)
 */
record RevocationList(Set<PublicKey> keys, List<X509CRL> lists) {
    private static final String EXPECTED =
            "give certificates and revocation lists in PEM format, as `lockctl certs --revoke NAME` writes them, or one list in the"
                    + " format DER";

    /** Refuses a file of which a part would have no effect, because nobody would notice that a certificate is still accepted. */
    static RevocationList parse(byte[] file) {
        if (file.length == 0) {
            throw new IllegalArgumentException(
                    "is empty, as after a failed download; to revoke nothing, write a # into it");
        }
        Pem pem = new Pem(file);
        if (pem.blocks().isEmpty()) {
            return new RevocationList(Set.of(), pem.isEmpty() ? List.of() : ofDer(file));
        }
        if (!pem.isText()) {
            throw new IllegalArgumentException("mixes formats or encodings; " + EXPECTED);
        }
        Set<PublicKey> keys = new HashSet<>();
        List<X509CRL> lists = new ArrayList<>();
        for (Pem.Block block : pem.blocks()) {
            switch (block.label()) {
                case Pem.CERTIFICATE -> keys.add(block.publicKey());
                case Pem.CRL -> lists.add(block.crl());
                default -> throw new IllegalArgumentException("has a " + block.label() + "; " + EXPECTED);
            }
        }
        return new RevocationList(keys, lists);
    }

    private static List<X509CRL> ofDer(byte[] file) {
        try {
            ByteArrayInputStream in = new ByteArrayInputStream(file);
            List<X509CRL> lists = new ArrayList<>();
            while (in.available() > 0) {
                lists.add((X509CRL) CertificateFactory.getInstance("X.509").generateCRL(in));
            }
            return lists;
        } catch (GeneralSecurityException other) {
            throw new IllegalArgumentException("has neither certificates nor a revocation list; " + EXPECTED, other);
        }
    }

    /**
     * Whether the owner of {@code chain} is refused. A key counts only for the owner's own certificate: an operator who appends the
     * file of a client also appends the intermediate certificates in it, and does not mean to revoke the intermediates.
     */
    boolean contains(List<X509Certificate> chain) {
        if (!keys.isEmpty()
                && !chain.isEmpty()
                && keys.contains(chain.getFirst().getPublicKey())) {
            return true;
        }
        return !lists.isEmpty()
                && lists.stream().anyMatch(list -> chain.stream().anyMatch(list::isRevoked));
    }

    /** Names each entry, in the same way on every replica. */
    Stream<String> entries() {
        return Stream.concat(
                keys.stream().map(key -> HexFormat.of().formatHex(key.getEncoded())),
                lists.stream()
                        .flatMap(list -> Stream.ofNullable(list.getRevokedCertificates()))
                        .flatMap(Set::stream)
                        .map(entry -> entry.getSerialNumber().toString()));
    }
}
