package io.lockservice.server.tls;

import io.lockservice.server.config.CellConfig.Tls;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What new connections use.
 *
 * @param path the certificate of this replica, and those that it depends on
 * @param authority accepts the certificates that the CAs have signed
 * @param https for the HTTP port
 * @param accepting for connections that other replicas open
 * @param connecting for connections to other replicas
 */
record Credentials(
        List<Certificates.Link> path,
        X509ExtendedTrustManager authority,
        SslContext https,
        SslContext accepting,
        SslContext connecting) {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** The ciphers of TLS 1.3, and the same ones with ECDHE for TLS 1.2. */
    private static final List<String> FORWARD_SECRET = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /** A client that resumes a session does not send its certificate again, so a session must not last for long. */
    private static final long SESSION_SECONDS = 3_600;

    /** Throws the same exception as {@link Certificates#of} if TLS cannot use the certificates. */
    static Credentials of(Certificates certificates, Tls files) {
        X509ExtendedTrustManager authority = certificates.authority();
        X509ExtendedTrustManager replicas = files.http() ? new ReplicaTrustManager(authority) : authority;
        SslProvider engine =
                Engines.of(files, certificates.path().getFirst().certificate().getPublicKey());
        try {
            return new Credentials(
                    certificates.path(),
                    authority,
                    build(
                            engine,
                            files,
                            SslContextBuilder.forServer(certificates.key())
                                    .trustManager(authority)
                                    .clientAuth(ClientAuth.OPTIONAL)),
                    build(
                            engine,
                            files,
                            SslContextBuilder.forServer(certificates.key())
                                    .trustManager(replicas)
                                    .clientAuth(ClientAuth.REQUIRE)),
                    build(
                            engine,
                            files,
                            SslContextBuilder.forClient()
                                    .keyManager(certificates.key())
                                    .trustManager(replicas)
                                    // The common name identifies a replica, so its certificate may lack the host name.
                                    .endpointIdentificationAlgorithm("")));
        } catch (SSLException unusable) {
            throw files.certificateFile().error("cannot be used for TLS: " + unusable.getMessage());
        }
    }

    /** The certificates of {@link #path}. */
    List<X509Certificate> chain() {
        return path.stream().map(Certificates.Link::certificate).toList();
    }

    /** The certificates of the CAs. */
    Set<X509Certificate> authorities() {
        return Set.copyOf(List.of(authority.getAcceptedIssuers()));
    }

    /** The certificate that expires first. From then on the others refuse this replica. */
    X509Certificate firstToEnd() {
        return Collections.min(chain(), Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static SslContext build(SslProvider engine, Tls files, SslContextBuilder builder) throws SSLException {
        if (files.forwardSecret()) {
            builder.ciphers(FORWARD_SECRET, SupportedCipherSuiteFilter.INSTANCE);
        }
        return builder.sslProvider(engine)
                .protocols(PROTOCOLS)
                .sessionTimeout(SESSION_SECONDS)
                .build();
    }
}
