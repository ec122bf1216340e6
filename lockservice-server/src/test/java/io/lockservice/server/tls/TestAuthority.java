package io.lockservice.server.tls;

import io.lockservice.server.config.CellConfig.Tls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * A certificate authority in the memory of the test. Its certificates are for {@code localhost} and 127.0.0.1. The JDK can
 * read certificates but not create them, so this class encodes them itself (RFC 5280).
 */
public final class TestAuthority {
    private static final char[] PASSWORD = "secret-of-a-test".toCharArray();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final byte[] TRUE = der(0x01, new byte[] {-1});
    private static final byte[] ECDSA_WITH_SHA256 =
            der(SEQUENCE, der(0x06, new byte[] {0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 4, 3, 2}));
    private static final byte[] BASIC_CONSTRAINTS = der(0x06, new byte[] {0x55, 0x1D, 0x13});
    private static final byte[] ALTERNATIVE_NAMES = der(0x06, new byte[] {0x55, 0x1D, 0x11});

    private final X500Principal name;
    private final Owner own;
    private final boolean isIntermediate;
    private int serial;

    /** A new authority with its own key. */
    public TestAuthority(String name) {
        this(name, null, Instant.now().plus(HOUR));
    }

    private TestAuthority(String name, @Nullable TestAuthority above, Instant end) {
        this.name = new X500Principal("CN=" + name);
        KeyPair keys = keys();
        byte[] isAuthority = der(SEQUENCE, BASIC_CONSTRAINTS, TRUE, der(OCTETS, der(SEQUENCE, TRUE)));
        PrivateKey signer = above == null ? keys.getPrivate() : above.own.key();
        X509Certificate signed = (above == null ? this : above)
                .certificate(this.name, keys.getPublic(), signer, Instant.now().minus(HOUR), end, isAuthority);
        this.own = new Owner(List.of(signed), keys.getPrivate());
        this.isIntermediate = above != null;
    }

    /** An authority that this one has signed. Its certificate follows each that it signs. */
    public TestAuthority intermediate(String commonName, Instant end) {
        return new TestAuthority(commonName, this, end);
    }

    /** Somebody's certificate, followed by that of an intermediate authority if there is one, and its key. */
    public record Owner(List<X509Certificate> chain, PrivateKey key) {
        /** The owner's own certificate. */
        public X509Certificate certificate() {
            return chain.get(0);
        }

        /** Writes {@code <name>.pem} and {@code <name>.key}. */
        public Path write(Path directory, String file) throws IOException {
            Files.writeString(directory.resolve(file + ".key"), pem("PRIVATE KEY", key.getEncoded()));
            return Files.writeString(
                    directory.resolve(file + ".pem"),
                    chain.stream()
                            .map(each -> pem("CERTIFICATE", encoded(each)))
                            .collect(Collectors.joining()));
        }
    }

    /** A certificate that is valid now. */
    public Owner sign(String commonName) {
        Instant now = Instant.now();
        return sign("CN=" + commonName, now.minus(HOUR), now.plus(HOUR));
    }

    /** A certificate that was valid until an hour ago. */
    public Owner signExpired(String commonName) {
        Instant now = Instant.now();
        return sign("CN=" + commonName, now.minus(HOUR.multipliedBy(2)), now.minus(HOUR));
    }

    /** A certificate with any subject and times. */
    public Owner sign(String subject, Instant from, Instant until) {
        return sign(new X500Principal(subject), keys(), from, until);
    }

    /** A certificate for a key of any kind. */
    public Owner sign(String commonName, KeyPair keys) {
        Instant now = Instant.now();
        return sign(new X500Principal("CN=" + commonName), keys, now.minus(HOUR), now.plus(HOUR));
    }

    /** Another certificate for the same name and key. */
    public Owner renew(Owner owner) {
        X509Certificate former = owner.certificate();
        Instant now = Instant.now();
        return sign(
                former.getSubjectX500Principal(), new KeyPair(former.getPublicKey(), owner.key()), now, now.plus(HOUR));
    }

    /** A revocation list with one entry, in the format DER. */
    public byte[] revoke(X509Certificate certificate) {
        byte[] now = time(Instant.now());
        byte[] entry = der(SEQUENCE, der(0x02, certificate.getSerialNumber().toByteArray()), now);
        return signed(der(SEQUENCE, ECDSA_WITH_SHA256, name.getEncoded(), now, der(SEQUENCE, entry)), own.key());
    }

    private Owner sign(X500Principal subject, KeyPair keys, Instant from, Instant until) {
        byte[] names = der(
                SEQUENCE, der(0x82, "localhost".getBytes(StandardCharsets.US_ASCII)), der(0x87, new byte[] {127, 0, 0, 1
                }));
        byte[] extension = der(SEQUENCE, ALTERNATIVE_NAMES, der(OCTETS, names));
        X509Certificate signed = certificate(subject, keys.getPublic(), own.key(), from, until, extension);
        return new Owner(isIntermediate ? List.of(signed, own.certificate()) : List.of(signed), keys.getPrivate());
    }

    /** Writes the authority's certificate and a new one for each name. The paths have {@code {id}} instead of an id. */
    public Tls replicas(Path directory, boolean http, int... ids) throws IOException {
        for (int id : ids) {
            sign("replica-" + id).write(directory, "replica-" + id);
        }
        return new Tls(
                directory.resolve("replica-{id}.pem"), directory.resolve("replica-{id}.key"), write(directory), http);
    }

    /** The same files, with a value of {@code tls.engine}. */
    public static Tls withEngine(Tls files, String engine) {
        return new Tls(
                files.certificate(),
                files.key(),
                files.authority(),
                files.http(),
                files.withdrawn(),
                engine.equals("boringssl"));
    }

    /** Writes the certificate of the authority. */
    public Path write(Path directory) throws IOException {
        String file = name.getName().substring("CN=".length()) + ".pem";
        return Files.writeString(directory.resolve(file), pem("CERTIFICATE", encoded(own.certificate())));
    }

    /** TLS for a Java client that trusts this authority and has the certificate {@code client}, or none. */
    public SSLContext trustedBy(@Nullable Owner client) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("authority", own.certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        KeyStore owned = KeyStore.getInstance("PKCS12");
        owned.load(null, null);
        if (client != null) {
            owned.setKeyEntry("client", client.key(), PASSWORD, new Certificate[] {client.certificate()});
        }
        keys.init(owned, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static KeyPair keys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private X509Certificate certificate(
            X500Principal subject, PublicKey key, PrivateKey signer, Instant from, Instant until, byte[] extension) {
        byte[] content = der(
                SEQUENCE,
                der(0xA0, der(0x02, new byte[] {2})),
                der(0x02, BigInteger.valueOf(++serial).toByteArray()),
                ECDSA_WITH_SHA256,
                name.getEncoded(),
                der(SEQUENCE, time(from), time(until)),
                subject.getEncoded(),
                key.getEncoded(),
                der(0xA3, der(SEQUENCE, extension)));
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(signed(content, signer)));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] signed(byte[] content, PrivateKey signer) {
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(signer);
            signature.update(content);
            return der(SEQUENCE, content, ECDSA_WITH_SHA256, der(0x03, new byte[1], signature.sign()));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] time(Instant time) {
        return der(0x17, TIME.format(time).getBytes(StandardCharsets.US_ASCII));
    }

    /** A value with its type and length (DER). */
    private static byte[] der(int type, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(type);
        if (content.size() >= 0x80) {
            byte[] length = BigInteger.valueOf(content.size()).toByteArray();
            int sign = length[0] == 0 ? 1 : 0;
            value.write(0x80 | (length.length - sign));
            value.write(length, sign, length.length - sign);
        } else {
            value.write(content.size());
        }
        value.writeBytes(content.toByteArray());
        return value.toByteArray();
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    static String pem(String type, byte[] der) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
    }
}
