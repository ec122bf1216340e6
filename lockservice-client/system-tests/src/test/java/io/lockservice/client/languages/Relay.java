package io.lockservice.client.languages;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A proxy with a port for each replica, which loses requests and replies on demand. */
final class Relay implements AutoCloseable {
    private static final Set<String> OF_ONE_CONNECTION =
            Set.of("connection", "content-length", "host", "transfer-encoding", "upgrade");

    enum Fault {
        NONE,
        /** The first attempt of each write is executed, and its connection breaks. */
        FIRST_REPLIES_LOST,
        /** The same for all attempts. */
        REPLIES_LOST,
        /** Each DELETE gets the proxy's own error page. */
        DELETIONS_REFUSED,
        /** Keep-alives and watches get no replies, so a client hears of nothing unless it asks. */
        NO_NEWS,
        /** Each request for a lock takes three seconds, as in a busy cell. */
        SLOW_LOCKS,
        /** Each GET is rejected as by a replica that is overloaded. */
        OVERLOADED_READS,
        /** Nothing passes, and the connections stay open. */
        SILENT
    }

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<HttpServer> servers = new ArrayList<>();
    private final Set<String> keys = ConcurrentHashMap.newKeySet();
    private volatile Fault fault = Fault.NONE;

    Relay(String... replicas) throws IOException {
        for (String replica : replicas) {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> relay(exchange, replica));
            server.setExecutor(threads);
            server.start();
            servers.add(server);
        }
    }

    String urls() {
        return servers.stream()
                .map(each -> "http://127.0.0.1:" + each.getAddress().getPort())
                .collect(Collectors.joining(","));
    }

    synchronized void set(Fault value) {
        fault = value;
        notifyAll();
    }

    /** Returns whether the traffic was held up. */
    private synchronized boolean awaitEndOfSilence(boolean isNews) throws InterruptedException {
        boolean wasSilent = false;
        while (fault == Fault.SILENT || (isNews && fault == Fault.NO_NEWS)) {
            wasSilent = true;
            wait();
        }
        return wasSilent;
    }

    private void relay(HttpExchange exchange, String replica) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (fault == Fault.SLOW_LOCKS && exchange.getRequestURI().getPath().startsWith("/v1/locks/")) {
                TimeUnit.SECONDS.sleep(3);
            }
            if (fault == Fault.DELETIONS_REFUSED && exchange.getRequestMethod().equals("DELETE")) {
                reply(exchange, 502, "<h1>Bad Gateway</h1>".getBytes(StandardCharsets.UTF_8));
            } else if (fault == Fault.OVERLOADED_READS
                    && exchange.getRequestMethod().equals("GET")) {
                exchange.getResponseHeaders().set("Lockservice-Replica", "1");
                reply(
                        exchange,
                        503,
                        "{\"status\":503,\"code\":\"overloaded\",\"detail\":\"busy\"}"
                                .getBytes(StandardCharsets.UTF_8));
            } else if (!awaitEndOfSilence(false)) {
                HttpResponse<byte[]> answer = forward(exchange, replica, body);
                if (!awaitEndOfSilence(exchange.getRequestURI().getPath().matches(".*/(keepalive|events)"))
                        && !losesReply(exchange.getRequestHeaders().getFirst("Idempotency-Key"))) {
                    answer.headers().map().forEach((name, values) -> {
                        if (passes(name)) {
                            exchange.getResponseHeaders().put(name, values);
                        }
                    });
                    reply(exchange, answer.statusCode(), answer.body());
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean losesReply(@Nullable String key) {
        return key != null && (fault == Fault.REPLIES_LOST || (fault == Fault.FIRST_REPLIES_LOST && keys.add(key)));
    }

    private static boolean passes(String header) {
        return !OF_ONE_CONNECTION.contains(header.toLowerCase(Locale.ROOT));
    }

    private HttpResponse<byte[]> forward(HttpExchange exchange, String replica, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(replica + exchange.getRequestURI()))
                .method(exchange.getRequestMethod(), HttpRequest.BodyPublishers.ofByteArray(body));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (passes(name)) {
                request.header(name, values.get(0));
            }
        });
        return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private static void reply(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        servers.forEach(each -> each.stop(0));
        threads.shutdownNow();
    }
}
