package io.lockservice.client.cli.registry;

import io.lockservice.api.HealthyReply;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.credentials.Pem;
import io.lockservice.credentials.TlsKeys;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Asks a program once whether it is healthy, by HTTP, HTTPS or TCP. It reads the status itself, because the JDK's older HTTP client has
 * no limit for a whole attempt, and the newer one refuses a {@code Host} and names of containers such as {@code shop_web_1}.
 */
final class HealthProbe {
    private static final int MAX_PORT = 65_535;
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int KEPT_CHARS = 32;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] +([0-9]{3})(?![0-9])");

    private final String host;
    private final int port;

    /** Null if a connection is enough. */
    private final @Nullable String request;

    private final @Nullable SSLSocketFactory tls;

    private HealthProbe(URL url, @Nullable String request, @Nullable SSLSocketFactory tls) {
        this.host = url.getHost().replaceFirst("^\\[(.*)]$", "$1");
        this.port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        this.request = request;
        this.tls = tls;
    }

    /** Throws a usage error if {@code text} cannot be checked. HTTPS trusts {@code authority} in addition to the CAs that Java trusts. */
    static HealthProbe of(String text, Map<String, String> headers, @Nullable Path authority) {
        try {
            URI given = new URI(new URI(text).toASCIIString());
            String scheme = String.valueOf(given.getScheme()).toLowerCase(Locale.ROOT);
            boolean isTcp = scheme.equals("tcp");
            // URI does not accept a container's name such as shop_web_1 as a host, only as an authority. URL does.
            if (List.of("http", "https", "tcp").contains(scheme) && given.getRawAuthority() != null) {
                URL url = (isTcp ? new URI("http://" + given.getRawAuthority()) : given).toURL();
                if (url.getPort() <= MAX_PORT && (!isTcp || url.getPort() > 0)) {
                    return new HealthProbe(
                            url,
                            isTcp ? null : request(url, headers),
                            scheme.equals("https") ? trusting(authority) : null);
                }
            }
        } catch (URISyntaxException | MalformedURLException e) {
            throw CommandFailure.usage("--health-url: " + e.getMessage());
        }
        throw CommandFailure.usage("--health-url needs a URL such as http://127.0.0.1:8080/health or"
                + " tcp://127.0.0.1:5432, not '" + text + "'");
    }

    private static String request(URL url, Map<String, String> headers) {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.put("Host", url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort()));
        all.putAll(Map.of("User-Agent", "lockservice-check", "Accept", "*/*", "Connection", "close"));
        all.putAll(headers);
        StringBuilder text =
                new StringBuilder("GET " + (url.getPath().isEmpty() ? "/" : "") + url.getFile() + " HTTP/1.1\r\n");
        all.forEach(
                (name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
        return text.append("\r\n").toString();
    }

    /** Returns what is wrong, or an empty string if the program is healthy. The time includes the lookup of the host. */
    String problem(long timeoutMs) throws InterruptedException {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread.ofPlatform().name("health attempt").daemon().start(() -> askAll(outcome));
        try {
            return outcome.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return "no response within " + timeoutMs + " ms";
        } finally {
            outcome.cancel(false);
        }
    }

    /** Asks all addresses of the host at once, so that a silent one costs no time. One that passes is enough. */
    private void askAll(CompletableFuture<String> outcome) {
        try {
            List<CompletableFuture<String>> answers = new ArrayList<>();
            for (InetAddress address : InetAddress.getAllByName(host)) {
                answers.add(CompletableFuture.supplyAsync(
                        () -> ask(address, outcome),
                        task -> Thread.ofPlatform()
                                .name("health attempt")
                                .daemon()
                                .start(task)));
            }
            List<String> problems = answers.stream()
                    .map(CompletableFuture::join)
                    .distinct()
                    .sorted()
                    .toList();
            outcome.complete(String.join("; ", problems));
        } catch (UnknownHostException e) {
            outcome.complete("unknown host " + host);
        }
    }

    private String ask(InetAddress address, CompletableFuture<String> outcome) {
        try (Socket socket = new Socket()) {
            // Only this ends a reply that trickles in.
            var _ = outcome.whenComplete((_, _) -> close(socket));
            socket.connect(new InetSocketAddress(address, port));
            int status = request == null ? HttpURLConnection.HTTP_OK : status(secured(socket), request);
            if (HealthyReply.is(status)) {
                outcome.complete("");
                return "";
            }
            return "status " + status + (status / 100 == 3 ? ", and a check follows no redirect" : "");
        } catch (IOException e) {
            return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        }
    }

    private Socket secured(Socket plain) throws IOException {
        if (tls == null) {
            return plain;
        }
        SSLSocket socket = (SSLSocket) tls.createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    private static int status(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        InputStream in = new BufferedInputStream(socket.getInputStream());
        while (true) {
            Matcher line = STATUS.matcher(startOfLine(in));
            if (!line.lookingAt()) {
                throw new IOException("the response is not HTTP");
            }
            int status = Integer.parseInt(line.group(1));
            String header;
            do {
                header = startOfLine(in);
            } while (!header.isEmpty());
            // After 101, what follows is not HTTP.
            if (status >= HttpURLConnection.HTTP_OK || status == SWITCHING_PROTOCOLS) {
                return status;
            }
        }
    }

    /** Reads a line of any length. */
    private static String startOfLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection was closed without a complete response");
            } else if (next != '\r' && line.length() < KEPT_CHARS) {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The attempt is over anyway.
        }
    }

    /** The cell may have a private CA while the program has a public one, so both count. */
    private static SSLSocketFactory trusting(@Nullable Path authority) {
        if (authority == null) {
            return HttpsURLConnection.getDefaultSSLSocketFactory();
        }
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
