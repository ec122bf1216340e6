package io.lockservice.server.tls;

import io.lockservice.server.config.CellConfig.Tls;
import io.lockservice.server.config.ConfigException;
import io.lockservice.text.FileFailure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a replica, as the files had them at one time.
 *
 * @param key the replica's certificate with its key
 * @param own the replica's certificate
 * @param authority accepts the certificates that the authority has signed
 */
record Certificates(X509ExtendedKeyManager key, X509Certificate own, X509ExtendedTrustManager authority) {
    /** Accepts every type of key, because the same certificate is used for the server and the client side. */
    private static final String ANY = "UNKNOWN";

    private static final String[] KEY_TYPES = {"RSA", "EC", "RSASSA-PSS", "EdDSA", "DSA"};
    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)");
    private static final byte[] PROOF = {1, 2, 3, 4};

    /**
     * Reads the files of replica {@code replicaId}. Checks its certificate in the same way as the other replicas will,
     * because they would only close the connection.
     *
     * @throws ConfigException with the file and the problem
     */
    static Certificates read(Tls tls, int replicaId) {
        Certificates read = read(tls);
        if (tls.http()) {
            read.checkName(tls, CommonName.ofReplica(replicaId));
        }
        return read;
    }

    private static Certificates read(Tls tls) {
        X509ExtendedKeyManager keys = keys(tls);
        String alias = Arrays.stream(KEY_TYPES)
                .map(type -> keys.getServerAliases(type, null))
                .flatMap(found -> found == null ? Stream.of() : Arrays.stream(found))
                .findFirst()
                .orElseThrow(() -> error("certificate", tls.certificate(), "has no key that TLS can use"));
        X509Certificate[] chain = keys.getCertificateChain(alias);
        if (!belongsTo(keys.getPrivateKey(alias), chain[0])) {
            throw error("key", tls.key(), "is not the key of " + tls.certificate() + "; give the one it was made with");
        }
        X509ExtendedTrustManager authority = authority(tls);
        try {
            authority.checkClientTrusted(chain, ANY);
            authority.checkServerTrusted(chain, ANY);
        } catch (GeneralSecurityException refused) {
            throw error("certificate", tls.certificate(), reason(refused, chain[0], tls.authority()));
        }
        return new Certificates(keys, chain[0], authority);
    }

    /** With HTTPS, the authority also signs the certificates of clients, so only the name tells replicas from clients. */
    private void checkName(Tls tls, String required) {
        @Nullable String name = CommonName.of(own);
        if (!required.equals(name)) {
            throw error(
                    "certificate",
                    tls.certificate(),
                    "has " + (name == null ? "no common name" : "the common name '" + name + "'")
                            + ". With tls.http, that of this replica must be '" + required
                            + "': give a certificate with this name");
        }
    }

    private static X509ExtendedKeyManager keys(Tls tls) {
        Buffer key = read("key", tls.key());
        if (key.toString(StandardCharsets.ISO_8859_1).contains("ENCRYPTED")) {
            throw error(
                    "key", tls.key(), "is encrypted; give one without a passphrase, which only this program may read");
        }
        PemKeyCertOptions own = new PemKeyCertOptions()
                .setCertValue(read("certificate", tls.certificate()))
                .setKeyValue(key);
        try {
            // Vert.x reads more formats of keys than Java does. It needs an instance only for paths, and creating one
            // would write its native library to the disk.
            return (X509ExtendedKeyManager) own.getKeyManagerFactory(null).getKeyManagers()[0];
        } catch (Exception unreadable) {
            throw error("certificate", tls.certificate(), "or its key cannot be read: " + unreadable.getMessage());
        }
    }

    private static X509ExtendedTrustManager authority(Tls tls) {
        // Tools put comments, a byte-order mark or other blocks around the certificates.
        List<MatchResult> blocks = CERTIFICATE
                .matcher(read("authority", tls.authority()).toString(StandardCharsets.ISO_8859_1))
                .results()
                .toList();
        if (blocks.isEmpty()) {
            throw error("authority", tls.authority(), "cannot be read: it has no certificate in PEM format");
        }
        try {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            for (MatchResult each : blocks) {
                InputStream encoded =
                        new ByteArrayInputStream(Base64.getMimeDecoder().decode(each.group(1)));
                trusted.setCertificateEntry(
                        "authority-" + each.start(),
                        CertificateFactory.getInstance("X.509").generateCertificate(encoded));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(trusted);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException | IllegalArgumentException unreadable) {
            throw error("authority", tls.authority(), "cannot be read: " + unreadable.getMessage());
        }
    }

    private static Buffer read(String key, Path file) {
        try {
            return Buffer.buffer(Files.readAllBytes(file));
        } catch (IOException unreadable) {
            String remedy = unreadable instanceof NoSuchFileException ? "; `lockctl certs` creates such files" : "";
            throw error(key, file, "cannot be read: " + FileFailure.reason(unreadable) + remedy);
        }
    }

    private static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(PROOF);
            byte[] signed = signature.sign();
            signature.initVerify(certificate.getPublicKey());
            signature.update(PROOF);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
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
        return "of " + own.getSubjectX500Principal() + " would be refused by the other replicas, which trust "
                + authority + ": " + said;
    }

    static ConfigException error(String key, Path file, String problem) {
        return new ConfigException(file.toString(), "tls." + key, problem);
    }
}
