package io.lockservice.client.certs;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.Objects;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A certificate authority: signs the certificates of replicas and clients.
 *
 * @param certificate its own certificate, which everybody must trust
 * @param key its private key
 */
record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    private static final X500Principal NAME = new X500Principal("CN=lockservice certificate authority");
    private static final String CURVE = "secp256r1";
    private static final int SERIAL_BITS = 127;

    /** Certificates are valid a little earlier, because the clocks of other machines may be behind. */
    private static final Duration BACKDATED = Duration.ofHours(1);

    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a CA with a new key. */
    static CertificateAuthority create(Instant now, Duration lifetime) {
        KeyPair keys = newKeys();
        Builder builder = new Builder(NAME, NAME, keys.getPublic(), now, now.plus(lifetime));
        builder.add(Extension.basicConstraints, true, new BasicConstraints(0));
        builder.add(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertificateAuthority(builder.signed(keys.getPrivate()), keys.getPrivate());
    }

    static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE), RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot create EC keys", e);
        }
    }

    /** Signs a certificate. It does not outlive the CA's own certificate. */
    X509Certificate sign(Subject subject, PublicKey owner, Instant now, Duration lifetime) {
        Instant wanted = now.plus(lifetime);
        Instant last = certificate.getNotAfter().toInstant();
        X500Principal name = new X500Principal("CN=" + subject.name());
        Builder builder = new Builder(
                certificate.getSubjectX500Principal(), name, owner, now, wanted.isAfter(last) ? last : wanted);
        builder.add(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.add(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.add(Extension.extendedKeyUsage, false, usage(subject));
        builder.add(Extension.authorityKeyIdentifier, false, keyIdentifier());
        if (subject.isReplica()) {
            GeneralName[] names = subject.hosts().stream()
                    .map(CertificateAuthority::alternative)
                    .toArray(GeneralName[]::new);
            builder.add(Extension.subjectAlternativeName, false, new GeneralNames(names));
        }
        return builder.signed(key);
    }

    /** Tools compute the identifier in different ways, so it must be copied (RFC 5280, section 4.2.1.2). */
    private AuthorityKeyIdentifier keyIdentifier() {
        byte @Nullable [] extension = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        if (extension == null) {
            return utilities().createAuthorityKeyIdentifier(certificate.getPublicKey());
        }
        byte[] value = ASN1OctetString.getInstance(extension).getOctets();
        return new AuthorityKeyIdentifier(
                SubjectKeyIdentifier.getInstance(value).getKeyIdentifier());
    }

    /** The algorithm with which {@code key} signs, or null if it is of a type that this class cannot sign with. */
    static @Nullable String algorithm(PrivateKey key) {
        if (key instanceof EdECKey edwards) {
            return edwards.getParams().getName();
        }
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> null;
        };
    }

    private static ExtendedKeyUsage usage(Subject subject) {
        // Replicas connect to each other, so each of them is a client, too.
        return subject.isReplica()
                ? new ExtendedKeyUsage(
                        new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth})
                : new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
    }

    private static GeneralName alternative(String host) {
        boolean isAddress = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
        return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private static JcaX509ExtensionUtils utilities() {
        try {
            return new JcaX509ExtensionUtils();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no SHA-1", e);
        }
    }

    /** Collects the parts of a certificate. */
    private static final class Builder {
        private final X509v3CertificateBuilder parts;

        Builder(X500Principal issuer, X500Principal subject, PublicKey owner, Instant now, Instant end) {
            this.parts = new JcaX509v3CertificateBuilder(
                    issuer,
                    new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE),
                    Date.from(now.minus(BACKDATED)),
                    Date.from(end),
                    subject,
                    owner);
            add(Extension.subjectKeyIdentifier, false, utilities().createSubjectKeyIdentifier(owner));
        }

        void add(ASN1ObjectIdentifier type, boolean critical, ASN1Encodable value) {
            try {
                parts.addExtension(type, critical, value);
            } catch (CertIOException e) {
                throw new IllegalStateException("cannot encode " + type, e);
            }
        }

        X509Certificate signed(PrivateKey issuer) {
            String algorithm = Objects.requireNonNull(algorithm(issuer));
            try {
                return new JcaX509CertificateConverter()
                        .getCertificate(parts.build(new JcaContentSignerBuilder(algorithm).build(issuer)));
            } catch (OperatorCreationException | GeneralSecurityException e) {
                throw new IllegalArgumentException("the CA's key cannot sign: " + e.getMessage(), e);
            }
        }
    }
}
