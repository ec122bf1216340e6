package io.lockservice.credentials;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/** Passes an encoded key to the JDK, in the form that the format of the key needs. */
final class KeyFormats {
    private static final List<String> TYPES = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

    /** The JDK has no key specification for PKCS#1, but it translates a key that has this format. */
    private static final String PKCS1 = "PKCS#1";

    @SuppressWarnings("ArrayRecordComponent") // The JDK only reads the components.
    private record EncodedPublicKey(String getAlgorithm, String getFormat, byte[] getEncoded) implements PublicKey {}

    @SuppressWarnings("ArrayRecordComponent")
    private record EncodedPrivateKey(String getAlgorithm, String getFormat, byte[] getEncoded) implements PrivateKey {}

    private interface Maker<K> {
        K make(KeyFactory factory) throws InvalidKeySpecException;
    }

    private KeyFormats() {}

    /** Does not rely on the label, because some tools write {@code RSA PUBLIC KEY} above both formats. */
    static PublicKey publicKey(byte[] der) throws GeneralSecurityException {
        try {
            return ofAnyType(factory -> factory.generatePublic(new X509EncodedKeySpec(der)));
        } catch (InvalidKeySpecException notX509) {
            return (PublicKey) KeyFactory.getInstance("RSA").translateKey(new EncodedPublicKey("RSA", PKCS1, der));
        }
    }

    /** Empty if the key cannot belong to {@code open}, from which an EC key gets its curve. */
    static Optional<PrivateKey> privateKey(String label, byte[] der, PublicKey open) throws GeneralSecurityException {
        return switch (label) {
            case "RSA PRIVATE KEY" ->
                Optional.of((PrivateKey)
                        KeyFactory.getInstance("RSA").translateKey(new EncodedPrivateKey("RSA", PKCS1, der)));
            case "EC PRIVATE KEY" -> open instanceof ECKey curve ? Optional.of(ofSec1(der, curve)) : Optional.empty();
            default -> Optional.of(ofAnyType(factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(der))));
        };
    }

    /**
     * The JDK cannot read this format (RFC 5915), and the reader of Vert.x needs a quarter of a second of CPU time for it. The secret number
     * and its length follow the header of the sequence, the version, and one tag. The caller checks the result against the public key.
     */
    private static PrivateKey ofSec1(byte[] der, ECKey curve) throws GeneralSecurityException {
        try {
            int start = 7 + (der[1] < 0 ? der[1] & 0x7F : 0);
            BigInteger secret = new BigInteger(1, der, start, der[start - 1]);
            return KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(secret, curve.getParams()));
        } catch (IndexOutOfBoundsException cutShort) {
            throw new InvalidKeySpecException(cutShort);
        }
    }

    private static <K> K ofAnyType(Maker<K> maker) throws GeneralSecurityException {
        InvalidKeySpecException failure = new InvalidKeySpecException("not a key of the types " + TYPES);
        for (String type : TYPES) {
            try {
                return maker.make(KeyFactory.getInstance(type));
            } catch (InvalidKeySpecException | RuntimeException ofAnotherType) {
                failure.addSuppressed(ofAnotherType);
            }
        }
        throw failure;
    }
}
