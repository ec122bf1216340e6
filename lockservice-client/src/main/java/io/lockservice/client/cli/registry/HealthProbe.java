package io.lockservice.client.cli.registry;

import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.credentials.Pem;
import io.lockservice.credentials.TlsKeys;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Asks a program once whether it is healthy, by HTTP, HTTPS or TCP. */
final class HealthProbe {
    private static final int FIRST_BAD_STATUS = 400;
    private static final int MAX_PORT = 65_535;

    private final URL url;
    private final boolean isTcp;
    private final @Nullable SSLSocketFactory tls;

    private HealthProbe(URL url, boolean isTcp, @Nullable SSLSocketFactory tls) {
        this.url = url;
        this.isTcp = isTcp;
        this.tls = tls;
    }

    /** Throws a usage error if {@code text} cannot be checked. HTTPS trusts {@code authority} in addition to the CAs that Java trusts. */
    static HealthProbe of(String text, @Nullable Path authority) {
        try {
            URI given = new URI(text);
            String scheme = String.valueOf(given.getScheme()).toLowerCase(Locale.ROOT);
            boolean isTcp = scheme.equals("tcp");
            // URI does not accept a container's name such as shop_web_1 as a host, only as an authority. URL does.
            if (List.of("http", "https", "tcp").contains(scheme) && given.getRawAuthority() != null) {
                URL url = (isTcp ? new URI("http://" + given.getRawAuthority()) : given).toURL();
                if (url.getPort() <= MAX_PORT && (!isTcp || url.getPort() > 0)) {
                    return new HealthProbe(
                            url, isTcp, authority != null && scheme.equals("https") ? trusting(authority) : null);
                }
            }
        } catch (URISyntaxException | MalformedURLException e) {
            throw CommandFailure.usage("--health-url: " + e.getMessage());
        }
        throw CommandFailure.usage("--health-url needs a URL such as http://127.0.0.1:8080/health or"
                + " tcp://127.0.0.1:5432, not '" + text + "'");
    }

    /** Returns what is wrong, or an empty string if the program is healthy. */
    String problem(int timeoutMs) {
        try {
            return isTcp ? connect(timeoutMs) : get(timeoutMs);
        } catch (UnknownHostException e) {
            return "unknown host " + url.getHost();
        } catch (IOException e) {
            return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        }
    }

    private String connect(int timeoutMs) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), timeoutMs);
            return "";
        }
    }

    /** Uses the older HTTP client of the JDK, because the newer one rejects names of containers such as {@code shop_web_1}. */
    private String get(int timeoutMs) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.openConnection();
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setConnectTimeout(timeoutMs);
        connection.setReadTimeout(timeoutMs);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        try {
            int status = connection.getResponseCode();
            return status > 0 && status < FIRST_BAD_STATUS ? "" : "status " + status;
        } finally {
            connection.disconnect();
        }
    }

    /** The cell may have a private CA while the program has a public one, so both count. */
    private static SSLSocketFactory trusting(Path authority) {
        try {
            List<X509Certificate> trusted = new ArrayList<>(new Pem(Files.readAllBytes(authority)).certificates());
            TrustManagerFactory usual = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            usual.init((KeyStore) null);
            for (TrustManager each : usual.getTrustManagers()) {
                if (each instanceof X509TrustManager manager) {
                    trusted.addAll(List.of(manager.getAcceptedIssuers()));
                }
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, TlsKeys.trusting(trusted).getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw CommandFailure.usage("--authority: " + authority + " cannot be used: " + e.getMessage());
        }
    }
}
