package io.lockservice.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.lockservice.client.calls.CellApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that stream or wait, against replicas that stop accepting the old token after their first answers. */
@Tag("long")
class RenewedTokenTest {
    private static final String REASON = "the token has expired";
    private static final String PROBLEM = "{\"code\":\"unauthenticated\",\"detail\":\"" + REASON + "\"}";
    private static final String JSON = "application/json";

    private final Path directory;
    private final Path token;
    private final List<HttpServer> replicas = new ArrayList<>();
    private final AtomicInteger refusals = new AtomicInteger();

    RenewedTokenTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        token = Files.writeString(directory.resolve("token"), "old");
    }

    @AfterEach
    void stop() {
        replicas.forEach(each -> each.stop(0));
    }

    @Test
    void aWatchGoesOnWithALateTokenAtTheReplicaThatKnowsIt() throws Exception {
        String[] urls = {replica(oldFor(1)), replica("Bearer new"::equals)};
        try (Running watch = start(urls, "watch", "/ls/local", "--count", "2")) {
            watch.await(() -> refusals.get() > 4);
            Files.writeString(token, "new");
            assertEquals(0, watch.status(), watch::err);
            assertEquals(
                    List.of("1-1", "2-1"),
                    watch.out().lines().map(line -> line.substring(0, 3)).toList());
            assertEquals("lockctl: " + REASON + " (unauthenticated); continuing after 1-1\n", watch.err());
        }
    }

    @Test
    void aTokenThatNoReplicaHasEverAcceptedEndsAWatch() throws Exception {
        try (Running watch = start(new String[] {replica(oldFor(0)), replica(oldFor(0))}, "watch", "/ls/local")) {
            assertEquals(1, watch.status());
            assertEquals(2, refusals.get());
            assertEquals("lockctl: " + REASON + " (unauthenticated)\n", watch.err());
        }
    }

    @Test
    void aBackupGoesOnWithALateToken() throws Exception {
        Path file = directory.resolve("backup");
        String[] urls = {replica(oldFor(1).or("Bearer new"::equals))};
        try (Running backup = start(urls, "backup", file.toString())) {
            backup.await(() -> refusals.get() > 2);
            Files.writeString(token, "new");
            assertEquals(0, backup.status(), backup::err);
            assertEquals("saved", Files.readString(file));
            assertEquals(1, reasons(backup), backup::err);
        }
    }

    @Test
    void aWatchOfAServiceSaysOnceWhyItIsRefused() throws Exception {
        try (Running resolve = start(new String[] {replica(oldFor(1))}, "resolve", "web", "--watch")) {
            resolve.awaitNote(REASON);
            int before = refusals.get();
            resolve.await(() -> refusals.get() > before + 1);
            assertEquals(1, reasons(resolve), resolve::err);
            assertTrue(resolve.err().startsWith("lockctl: trying again;"), resolve::err);
        }
    }

    private static long reasons(Running command) {
        return command.err().lines().filter(line -> line.contains(REASON)).count();
    }

    private Running start(String[] urls, String... arguments) {
        Stream<String> options = Stream.of("--timeout", "60", "--bearer-token-file", token.toString());
        return new Running(urls, Stream.concat(options, Stream.of(arguments)).toArray(String[]::new));
    }

    private static Predicate<String> oldFor(int requests) {
        AtomicInteger left = new AtomicInteger(requests);
        return header -> header.equals("Bearer old") && left.getAndDecrement() > 0;
    }

    private String replica(Predicate<String> accepts) throws IOException {
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        replica.createContext("/", exchange -> {
            if (accepts.test(exchange.getRequestHeaders().getFirst("Authorization"))) {
                answer(exchange);
            } else {
                refusals.incrementAndGet();
                reply(exchange, 401, JSON, PROBLEM);
            }
        });
        replica.createContext("/v1/channel", exchange -> reply(exchange, 404, JSON, "{}"));
        // After a second the client asks for the members, which must not count as a request of the command.
        replica.createContext("/v1/cell/replicas", exchange -> reply(exchange, 200, JSON, "{}"));
        replica.start();
        replicas.add(replica);
        return "http://127.0.0.1:" + replica.getAddress().getPort();
    }

    private static void answer(HttpExchange exchange) throws IOException {
        long next = String.valueOf(exchange.getRequestURI().getQuery()).contains("since=1") ? 2 : 1;
        String events = "{\"revision\":%s,\"events\":[{\"revision\":%s,\"index\":1,\"type\":\"node-created\"}]}"
                .formatted(next, next);
        switch (exchange.getRequestURI().getPath()) {
            case "/v1/events" -> reply(exchange, 200, JSON, events);
            case "/v1/cell/checkpoint" ->
                reply(exchange, 200, CellApi.REPORTED_BACKUP, "{\"step\":\"sending\",\"bytes\":5}\nsaved");
            default -> reply(exchange, 200, JSON, "{\"revision\":1,\"instances\":[]}");
        }
    }

    private static void reply(HttpExchange exchange, int status, String type, String body) throws IOException {
        exchange.getResponseHeaders().add("Lockservice-Replica", "1");
        exchange.getResponseHeaders().add("Content-Type", type);
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        exchange.close();
    }
}
