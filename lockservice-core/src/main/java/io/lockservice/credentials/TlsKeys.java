package io.lockservice.credentials;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Prepares certificates and keys for the JDK's TLS. The message of each {@link IllegalArgumentException} continues a sentence that
 * begins with the name of the file with the certificates.
 */
public final class TlsKeys {
    private static final byte[] PROOF = {1, 2, 3, 4};

    /** A key store requires one, although it never leaves the memory. */
    private static final String PASSWORD = "unused";

    private TlsKeys() {}

    /** Whether two keys are a pair. */
    public static boolean match(PrivateKey secret, PublicKey open) {
        if (secret instanceof RSAKey one) {
            return open instanceof RSAKey other && one.getModulus().equals(other.getModulus());
        }
        try {
            String type = secret.getAlgorithm();
            Signature signature = Signature.getInstance(type.equals("EC") ? "SHA256withECDSA" : type);
            signature.initSign(secret);
            signature.update(PROOF);
            byte[] signed = signature.sign();
            signature.initVerify(open);
            signature.update(PROOF);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
            return false;
        }
    }

    /** Shows {@code chain} to the other side. {@code key} belongs to its first certificate. */
    public static KeyManagerFactory showing(List<X509Certificate> chain, PrivateKey key) {
        for (int i = 1; i < chain.size(); i++) {
            if (!chain.get(i - 1).getIssuerX500Principal().equals(chain.get(i).getSubjectX500Principal())) {
                throw new IllegalArgumentException(
                        "cannot be used for TLS: each certificate in it must be followed by the one that has signed it");
            }
        }
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("own", key, PASSWORD.toCharArray(), chain.toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, PASSWORD.toCharArray());
            return keys;
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalArgumentException("cannot be used for TLS: " + unusable.getMessage(), unusable);
        }
    }

    /** Accepts the certificates that one of {@code authorities} has signed. */
    public static TrustManagerFactory trusting(List<X509Certificate> authorities) {
        try {
            KeyStore store = emptyStore();
            for (X509Certificate each : authorities) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            return trust;
        } catch (GeneralSecurityException | IOException unusable) {
            throw new IllegalArgumentException("cannot be used for TLS: " + unusable.getMessage(), unusable);
        }
    }

    /** The default type, PKCS12, would hash the password 10,000 times for each use of a key. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
