package io.lockservice.client.credentials;

import io.lockservice.credentials.TlsKeys;
import java.security.PrivateKey;
import java.security.PublicKey;

/** Stays for programs that were written against a release. */
public final class KeyPairs {
    private KeyPairs() {}

    /** Whether two keys are a pair. */
    public static boolean match(PrivateKey secret, PublicKey open) {
        return TlsKeys.match(secret, open);
    }
}
