package io.lockservice.server.tls;

import io.lockservice.credentials.Pem;
import io.lockservice.credentials.TlsKeys;
import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.config.ConfiguredFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a replica, as the files had them at one time.
 *
 * @param key the replica's certificate with its key
 * @param path the replica's certificate, and then each one that has signed the one before, up to the CA
 * @param authority accepts the certificates that the CA has signed
 */
record Certificates(X509ExtendedKeyManager key, List<Link> path, X509ExtendedTrustManager authority) {
    /** Accepts every type of key, because the same certificate is used for the server and the client side. */
    static final String ANY = "UNKNOWN";

    /** A certificate, and the file in which it stands. */
    record Link(X509Certificate certificate, Path file) {}

    /** The contents of the files, for {@link #of}. Blocks. */
    static List<byte[]> read(Tls tls) {
        return Stream.of(tls.certificateFile(), tls.keyFile(), tls.authorityFile())
                .map(Certificates::read)
                .toList();
    }

    private static byte[] read(ConfiguredFile file) {
        if (Files.notExists(file.path())) {
            throw file.error("cannot be read: there is no such file; `lockctl certs` creates such files");
        }
        return file.read();
    }

    /**
     * Checks the certificate of replica {@code replicaId} in the same way as the other replicas will, because they would only close
     * the connection.
     *
     * @throws ConfigException with the file and the problem
     */
    static Certificates of(List<byte[]> contents, Tls tls, int replicaId) {
        List<X509Certificate> chain = tls.certificateFile().parse(() -> new Pem(contents.get(0)).certificates());
        X509Certificate own = chain.getFirst();
        PrivateKey key = tls.keyFile()
                .parse(() ->
                        new Pem(contents.get(1)).keyOf(own, tls.certificate().toString()));
        List<X509Certificate> authorities = tls.authorityFile().parse(() -> new Pem(contents.get(2)).certificates());
        var authority = (X509ExtendedTrustManager)
                tls.authorityFile().parse(() -> TlsKeys.trusting(authorities)).getTrustManagers()[0];
        try {
            authority.checkClientTrusted(chain.toArray(X509Certificate[]::new), ANY);
            authority.checkServerTrusted(chain.toArray(X509Certificate[]::new), ANY);
        } catch (GeneralSecurityException refused) {
            throw tls.certificateFile().error(reason(refused, own, tls.authority()));
        }
        if (tls.http()) {
            checkName(own, tls, CommonName.ofReplica(replicaId));
        }
        var keys = (X509ExtendedKeyManager)
                tls.certificateFile().parse(() -> TlsKeys.showing(chain, key)).getKeyManagers()[0];
        return new Certificates(keys, path(chain, authorities, tls), authority);
    }

    /** With HTTPS, the CA also signs the certificates of clients, so only the name tells replicas from clients. */
    private static void checkName(X509Certificate own, Tls tls, String required) {
        @Nullable String name = CommonName.of(own);
        if (!required.equals(name)) {
            throw tls.certificateFile()
                    .error("has " + (name == null ? "no common name" : "the common name '" + name + "'")
                            + ". With tls.http, that of this replica must be '" + required
                            + "': give a certificate with this name");
        }
    }

    /** Leaves out what the replica does not depend on, such as a former CA. */
    private static List<Link> path(List<X509Certificate> chain, List<X509Certificate> authorities, Tls tls) {
        List<Link> path = new ArrayList<>();
        Optional<Link> next = Optional.of(new Link(chain.getFirst(), tls.certificate()));
        while (next.isPresent() && !path.contains(next.get())) {
            path.add(next.get());
            X509Certificate last = next.get().certificate();
            next = signer(last, authorities, tls.authority()).or(() -> signer(last, chain, tls.certificate()));
        }
        return List.copyOf(path);
    }

    /** A CA that was renewed with its key may be in the file twice. */
    private static Optional<Link> signer(X509Certificate signed, List<X509Certificate> candidates, Path file) {
        return candidates.stream()
                .filter(each -> hasSigned(each, signed))
                .max(Comparator.comparing(X509Certificate::getNotAfter))
                .map(found -> new Link(found, file));
    }

    private static boolean hasSigned(X509Certificate signer, X509Certificate signed) {
        try {
            signed.verify(signer.getPublicKey());
            return signer.getSubjectX500Principal().equals(signed.getIssuerX500Principal());
        } catch (GeneralSecurityException byAnother) {
            return false;
        }
    }

    private static String reason(Exception refused, X509Certificate own, Path authority) {
        @Nullable Throwable cause = refused;
        String said = "";
        while (cause != null) {
            if (cause instanceof CertificateExpiredException) {
                return "or one that signed it has expired: " + cause.getMessage() + "; give a new one";
            }
            if (cause instanceof CertificateNotYetValidException) {
                return "or one that signed it is not valid yet: " + cause.getMessage()
                        + "; check the clock of this machine";
            }
            said = String.valueOf(cause.getMessage());
            cause = cause.getCause();
        }
        return "of " + own.getSubjectX500Principal() + " would be rejected by the other replicas, which trust "
                + authority + ": " + said;
    }
}
