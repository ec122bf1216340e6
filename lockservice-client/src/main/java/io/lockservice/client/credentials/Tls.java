package io.lockservice.client.credentials;

import io.lockservice.credentials.Pem;
import io.lockservice.credentials.TlsKeys;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * How a client uses TLS.
 *
 * @param authority who must have signed the certificates of servers; null for the CAs that the JVM trusts
 * @param certificate the client's own certificate with its key; null for none
 * @param verifyHostName whether a server's certificate must be valid for the host in its address
 */
public record Tls(
        @Nullable RenewedFiles<TrustOptions> authority,
        @Nullable RenewedFiles<KeyCertOptions> certificate,
        boolean verifyHostName) {
    /** For servers that the JVM trusts, without a certificate. */
    public static final Tls DEFAULT = new Tls(null, null, true);

    private static final String HTTPS = "HTTPS";

    /**
     * Trusts servers whose certificate was signed by one of the CAs in this file.
     *
     * @throws IllegalArgumentException with a message that names the file and the problem
     */
    public Tls withAuthority(Path file) {
        return new Tls(
                new RenewedFiles<>(List.of(file), contents -> authority(file, contents.get(0))),
                certificate,
                verifyHostName);
    }

    /**
     * Shows this certificate to servers.
     *
     * @throws IllegalArgumentException with a message that names the file and the problem
     */
    public Tls withCertificate(Path file, Path key) {
        return new Tls(
                authority,
                new RenewedFiles<>(
                        List.of(file, key), contents -> certificate(file, contents.get(0), key, contents.get(1))),
                verifyHostName);
    }

    /** Checks the host names in certificates, or not. */
    public Tls withVerifyHostName(boolean value) {
        return new Tls(authority, certificate, value);
    }

    /** The files to read again. */
    public List<RenewedFiles<?>> files() {
        List<RenewedFiles<?>> files = new ArrayList<>();
        if (authority != null) {
            files.add(authority);
        }
        if (certificate != null) {
            files.add(certificate);
        }
        return files;
    }

    /**
     * For a connection that is opened now. Options made of the same files are equal, and connections with equal options are
     * shared.
     */
    public ClientSSLOptions options() {
        ClientSSLOptions options = new ClientSSLOptions().setHostnameVerificationAlgorithm(verifyHostName ? HTTPS : "");
        // Each call has a timeout of its own. A handshake that ends later serves the next call.
        options.setSslHandshakeTimeout(1).setSslHandshakeTimeoutUnit(TimeUnit.MINUTES);
        if (authority != null) {
            options.setTrustOptions(authority.value());
        }
        if (certificate != null) {
            options.setKeyCertOptions(certificate.value());
        }
        return options;
    }

    /** Begins TLS on a socket that is connected to {@code host}. Blocks until that is done, or until the socket is closed. */
    public Socket handshake(Socket plain, String host) throws IOException {
        // Certificates name a host without the final dot.
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        SSLSocket socket = (SSLSocket) context().getSocketFactory().createSocket(plain, name, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(verifyHostName ? HTTPS : "");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** For connections of the JDK's HTTP client, which always verifies host names. */
    public SSLContext context() {
        try {
            TrustManager @Nullable [] trusted = authority == null
                    ? null
                    : authority.value().getTrustManagerFactory(null).getTrustManagers();
            KeyManager @Nullable [] own = certificate == null
                    ? null
                    : certificate.value().getKeyManagerFactory(null).getKeyManagers();
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(own, trusted, null);
            return context;
        } catch (Exception e) {
            throw new IllegalStateException("this JVM cannot use TLS: " + e.getMessage(), e);
        }
    }

    private static TrustOptions authority(Path file, byte[] content) {
        return TrustOptions.wrap(RenewedFiles.parse(file, () -> TlsKeys.trusting(new Pem(content).certificates())));
    }

    private static KeyCertOptions certificate(Path file, byte[] certificate, Path keyFile, byte[] key) {
        List<X509Certificate> chain = RenewedFiles.parse(file, () -> new Pem(certificate).certificates());
        PrivateKey secret = RenewedFiles.parse(keyFile, () -> new Pem(key).keyOf(chain.get(0), file.toString()));
        try {
            chain.get(0).checkValidity();
        } catch (CertificateExpiredException e) {
            throw new IllegalArgumentException(file + " has expired: " + e.getMessage(), e);
        } catch (CertificateNotYetValidException e) {
            throw new IllegalArgumentException(
                    file + " is not valid yet: " + e.getMessage() + "; check the clock of this machine", e);
        }
        return KeyCertOptions.wrap(RenewedFiles.parse(file, () -> TlsKeys.showing(chain, secret)));
    }
}
