package io.lockservice.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;

/** An instance of a service on loopback. {@code /health} has the status that a test sets, and other paths answer with its name. */
final class Backend implements AutoCloseable {
    /** As the {@link #health}, closes the connection without a reply. */
    static final int HANGS_UP = 0;

    final AtomicInteger checks = new AtomicInteger();
    final AtomicInteger requests = new AtomicInteger();
    volatile int health = 200;
    private final String name;
    private final HttpServer server;

    Backend(String name, String address) throws IOException {
        this.name = name;
        server = HttpServer.create(new InetSocketAddress(address, 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        boolean isCheck = exchange.getRequestURI().getPath().equals("/health");
        (isCheck ? checks : requests).incrementAndGet();
        int status = isCheck ? health : 200;
        if (status == HANGS_UP) {
            exchange.close();
            return;
        }
        byte[] body = name.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Location", "/elsewhere");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Its registration, with a frequent check that has these further fields. The first check of a process is slow, so it gets time. */
    String registration(String fields) {
        String check = fields.contains("timeoutMs") ? fields : fields + ",\"timeoutMs\":20000";
        return "{\"address\":\"%s\",\"port\":%s,\"tags\":[\"public\"],\"check\":{\"intervalMs\":500,%s}}"
                .formatted(server.getAddress().getAddress().getHostAddress(), port(), check);
    }

    String registration() {
        return registration("\"http\":\"/health\"");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
