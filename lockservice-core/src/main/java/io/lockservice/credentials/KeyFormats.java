package io.lockservice.credentials;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Makes keys of their encodings. The JDK reads only the formats that name their algorithm, PKCS#8 and that of X.509. Many tools write
 * the older ones, PKCS#1 and SEC 1. These are the inner parts of the newer ones, so this class only wraps them.
 */
final class KeyFormats {
    private static final List<String> TYPES = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

    private static final int SEQUENCE = 0x30;
    private static final int BITS = 0x03;
    private static final int OCTETS = 0x04;
    private static final byte[] VERSION_0 = {0x02, 1, 0};

    /** The algorithm rsaEncryption (RFC 8017, appendix A.1). */
    private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");

    /** The identifier id-ecPublicKey (RFC 5480, section 2.1.1). */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private KeyFormats() {}

    private interface Maker<K> {
        K make(KeyFactory factory) throws InvalidKeySpecException;
    }

    /** Does not rely on the label, because some tools write {@code RSA PUBLIC KEY} above both formats. */
    static PublicKey publicKey(byte[] der) throws GeneralSecurityException {
        try {
            return ofAnyType(factory -> factory.generatePublic(new X509EncodedKeySpec(der)));
        } catch (InvalidKeySpecException notX509) {
            byte[] wrapped = value(SEQUENCE, RSA, value(BITS, new byte[1], der));
            return KeyFactory.getInstance("RSA").generatePublic(new X509EncodedKeySpec(wrapped));
        }
    }

    /** Empty if the key cannot belong to {@code open}, from which an EC key gets its curve. */
    static Optional<PrivateKey> privateKey(String label, byte[] der, PublicKey open) throws GeneralSecurityException {
        byte[] algorithm;
        if (label.startsWith("RSA ")) {
            algorithm = RSA;
        } else if (!label.startsWith("EC ")) {
            return Optional.of(ofPkcs8(der));
        } else if (open instanceof ECKey onCurve) {
            algorithm = value(SEQUENCE, EC, curve(onCurve));
        } else {
            return Optional.empty();
        }
        return Optional.of(ofPkcs8(value(SEQUENCE, VERSION_0, algorithm, value(OCTETS, der))));
    }

    private static byte[] curve(ECKey key) throws GeneralSecurityException {
        AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
        curve.init(key.getParams());
        try {
            return curve.getEncoded();
        } catch (IOException unnamed) {
            throw new InvalidKeySpecException(unnamed);
        }
    }

    private static PrivateKey ofPkcs8(byte[] der) throws GeneralSecurityException {
        return ofAnyType(factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(der)));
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

    /** A value in DER: its tag, its length, and its parts. */
    private static byte[] value(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < 0x80 ? 0 : (BigInteger.valueOf(length).bitLength() + 7) / 8;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length);
        value.put((byte) tag).put((byte) (lengthBytes == 0 ? length : 0x80 | lengthBytes));
        for (int i = lengthBytes - 1; i >= 0; i--) {
            value.put((byte) (length >> (8 * i)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }
}
