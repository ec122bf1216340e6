package io.lockservice.server.security;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.lockservice.credentials.Pem;
import io.lockservice.credentials.TlsKeys;
import io.lockservice.server.config.ConfiguredFile;
import io.lockservice.server.config.KeySource;
import io.lockservice.text.SavedText;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Downloads the keys of one issuer with Nimbus. It reads the CA and the token each time, because Kubernetes replaces them.
 *
 * <p>Threading: any thread. All methods block.
 *
 * @param issuer the name that a discovery document must have
 * @param limit how long each document may take
 */
record KeyDownload(KeySource source, @Nullable String issuer, Duration limit) {
    static final int MAX_BYTES = 1 << 20;

    /** Throws a {@link ConfigException} if the CA or the token cannot be used. */
    void checkFiles() {
        var _ = trust();
        var _ = headers(source.address());
    }

    /** The document with the keys. */
    byte[] keys() throws IOException {
        return get(source.discovers() ? discover() : source.address()).getBytes(StandardCharsets.UTF_8);
    }

    /** Reads only two members, because Kubernetes and GitHub leave out others that OpenID Connect requires. */
    private URI discover() throws IOException {
        Map<String, Object> document;
        try {
            document = JSONObjectUtils.parse(get(source.address()));
        } catch (ParseException malformed) {
            throw new IOException("the discovery document is no JSON object; set security.jwt.keys", malformed);
        }
        if (!Objects.equals(issuer, document.get("issuer"))) {
            throw new IOException("the discovery document is for the issuer '" + document.get("issuer")
                    + "'; correct security.jwt.issuer, or set security.jwt.keys");
        }
        URI keys = KeySource.https(String.valueOf(document.get("jwks_uri")));
        if (keys == null) {
            throw new IOException("the discovery document has no jwks_uri with HTTPS; set security.jwt.keys");
        }
        return keys;
    }

    private String get(URI address) throws IOException {
        ExpiringSockets sockets = new ExpiringSockets(trust(), limit);
        int limitMs = Math.toIntExact(limit.toMillis());
        DefaultResourceRetriever retriever = new DefaultResourceRetriever(limitMs, limitMs, MAX_BYTES, true, sockets) {
            @Override
            protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
                HttpURLConnection connection = super.openHTTPConnection(url);
                connection.setInstanceFollowRedirects(false);
                return connection;
            }
        };
        retriever.setHeaders(headers(address));
        try {
            return retriever.retrieveResource(address.toURL()).getContent();
        } catch (IOException failed) {
            throw new IOException(
                    address + (sockets.haveExpired() ? " took more than " + limitMs + " ms" : describe(failed)),
                    failed);
        }
    }

    private static String describe(IOException failure) {
        if (failure instanceof FileNotFoundException) {
            return " does not exist on that server; correct the address";
        } else if (failure instanceof UnknownHostException) {
            return " has an unknown host; check the address and DNS";
        }
        return ": " + failure.getMessage()
                + (failure instanceof SSLHandshakeException ? "; check security.jwt.authority" : "");
    }

    /** The headers of a request to this address. */
    Map<String, List<String>> headers(URI address) {
        Map<String, List<String>> headers = new HashMap<>();
        headers.put("Accept", List.of("application/json, application/jwk-set+json, */*"));
        headers.put("Connection", List.of("close"));
        // Kubernetes' discovery names the same server by another address. Only the configured CA can vouch for that
        // one.
        boolean mayHaveToken = source.authority() != null
                || address.getAuthority().equalsIgnoreCase(source.address().getAuthority());
        ConfiguredFile file = source.tokenFile();
        if (file != null && mayHaveToken) {
            headers.put("Authorization", List.of("Bearer " + file.parse(() -> token(file.read()))));
        }
        return headers;
    }

    /** The token in a file. This checks its characters, because the JDK would quote a wrong header in its exception. */
    static String token(byte[] file) {
        String token = SavedText.decode(file).strip();
        if (!token.matches("\\p{Graph}+")) {
            throw new IllegalArgumentException("must have one token and nothing else");
        }
        return token;
    }

    private SSLSocketFactory trust() {
        ConfiguredFile file = source.authority();
        if (file == null) {
            return (SSLSocketFactory) SSLSocketFactory.getDefault();
        }
        try {
            TrustManagerFactory managers = file.parse(() -> TlsKeys.trusting(new Pem(file.read()).certificates()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw file.error("cannot be used: " + unusable.getMessage());
        }
    }
}
