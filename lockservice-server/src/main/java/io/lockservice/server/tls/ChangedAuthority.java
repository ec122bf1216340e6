package io.lockservice.server.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.X509TrustManager;

/**
 * Checks the certificates of open connections again after the CAs have changed. Thousands of signatures would hold up the event loop, so a
 * question only notes the certificate, and {@link #checkNoted} finds the answer.
 *
 * <p>Threading: any thread.
 */
final class ChangedAuthority {
    private final X509TrustManager authority;

    /** Weak, so that a chain is forgotten with its connections. */
    private final Set<List<X509Certificate>> noted =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final Queue<List<X509Certificate>> unchecked = new ConcurrentLinkedQueue<>();
    private final Set<List<X509Certificate>> refused = ConcurrentHashMap.newKeySet();

    ChangedAuthority(X509TrustManager authority) {
        this.authority = authority;
    }

    /** Whether the chain is known to be refused. Does not block. */
    boolean refuses(List<X509Certificate> chain) {
        if (noted.add(chain)) {
            unchecked.add(chain);
        }
        return refused.contains(chain);
    }

    /** Blocks. */
    void checkNoted() {
        for (List<X509Certificate> chain = unchecked.poll(); chain != null; chain = unchecked.poll()) {
            try {
                authority.checkClientTrusted(chain.toArray(X509Certificate[]::new), Certificates.ANY);
            } catch (CertificateException untrusted) {
                refused.add(chain);
            }
        }
    }
}
