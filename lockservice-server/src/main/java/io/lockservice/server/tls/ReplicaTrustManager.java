package io.lockservice.server.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the certificates of replicas, out of all that the CA has signed. When this replica connects to another one,
 * it accepts only the certificate of that one: the engine has its common name as the name of the peer.
 */
final class ReplicaTrustManager extends X509ExtendedTrustManager {
    private final X509ExtendedTrustManager authority;

    ReplicaTrustManager(X509ExtendedTrustManager authority) {
        this.authority = authority;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authority.checkClientTrusted(chain, type, engine);
        @Nullable String name = CommonName.of(chain[0]);
        if (name == null || !CommonName.isReplica(name)) {
            throw new CertificateException("the certificate of '" + name + "' is not that of a replica");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        authority.checkServerTrusted(chain, type, engine);
        @Nullable String name = CommonName.of(chain[0]);
        if (!engine.getPeerHost().equals(name)) {
            throw new CertificateException(
                    "the certificate of '" + name + "' is not that of '" + engine.getPeerHost() + "'");
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authority.getAcceptedIssuers();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
        throw new UnsupportedOperationException();
    }
}
