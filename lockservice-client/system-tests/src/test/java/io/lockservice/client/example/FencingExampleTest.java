package io.lockservice.client.example;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.Fence;
import io.lockservice.LockLostException;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.fencing.FencingPolicy;
import io.lockservice.client.fencing.JdkSequencerFilter;
import io.lockservice.client.fencing.TokenGuard;
import io.lockservice.client.fencing.VertxSequencerFilter;
import io.lockservice.client.lock.DistributedLock;
import io.lockservice.client.lock.HeldLock;
import io.lockservice.client.lock.LockOptions;
import io.lockservice.client.shedlock.FencedSimpleLock;
import io.lockservice.client.shedlock.LockServiceLockProvider;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The snippets of docs/using/fencing.md and docs/using/adapters.md that no other test has. */
@Timeout(60)
class FencingExampleTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @Test
    void aGuardedFile() throws Exception {
        write(directory, "content", 8);
        assertThrows(LockLostException.class, () -> write(directory, "late", 7));
        assertEquals("content", Files.readString(directory.resolve("file")));
    }

    static void write(Path directory, String content, long token) throws Exception {
        try (Fence fence = Fence.inFile(directory.resolve("tokens"))) {
            fence.write("/ls/local/app/primary", token, () -> Files.writeString(directory.resolve("file"), content));
        }
    }

    @Test
    void filtersInTwoServersThatAskTheCell() throws Exception {
        TokenGuard guard = TokenGuard.inMemory();
        FencingPolicy policy = FencingPolicy.forWrites(guard, "/ls/test/app/primary");
        Vertx vertx = Vertx.vertx();
        try (LockServiceCell cell = LockServiceCell.builder().replicas(1).start();
                LockServiceClient client = LockServiceClient.connect(cell.urls())) {
            HeldLock lock = result(client.openSession(SessionOptions.named("caller"))
                    .compose(session ->
                            DistributedLock.of(session).acquireAsync("/ls/test/app/primary", LockOptions.exclusive())));
            FencingPolicy asking = policy.confirmedBy(client);
            Handler<HttpServerRequest> writing = request -> {
                long token =
                        VertxSequencerFilter.sequencer(request).orElseThrow().token();
                request.response().end("written with token " + token);
            };
            int vertxPort = result(vertx.createHttpServer()
                            .requestHandler(VertxSequencerFilter.before(writing, asking))
                            .listen(0, "127.0.0.1"))
                    .actualPort();
            HttpServer server = jdkServer(asking);
            int jdkPort = server.getAddress().getPort();
            assertEquals("written with token " + lock.token(), put(200, vertxPort, lock.sequencer()));
            assertEquals("", put(204, jdkPort, lock.sequencer()));
            result(lock.release());
            put(412, vertxPort, lock.sequencer());
            put(412, jdkPort, lock.sequencer());
            server.stop(0);
        } finally {
            result(vertx.close());
        }
    }

    private static HttpServer jdkServer(FencingPolicy policy) throws IOException {
        HttpServer server = HttpServer.create();
        server.createContext("/orders", exchange -> exchange.sendResponseHeaders(204, -1))
                .getFilters()
                .add(JdkSequencerFilter.of(policy));
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        return server;
    }

    private static String put(int status, int port, String sequencer) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/orders/1"))
                .PUT(HttpRequest.BodyPublishers.ofString("x"))
                .header("Lockservice-Sequencer", sequencer)
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(status, response.statusCode());
        return response.body();
    }

    @Test
    void aFilterThatRemembersTokens() {
        FencingPolicy policy = FencingPolicy.forWrites(TokenGuard.inMemory(), "/ls/local/app/primary");
        Handler<HttpServerRequest> handler = request -> request.response().end();
        Vertx vertx = Vertx.vertx();
        vertx.createHttpServer().requestHandler(VertxSequencerFilter.before(handler, policy));
        result(vertx.close());
    }

    @Test
    void aTaskReadsItsToken() {
        try (LockServiceCell cell = LockServiceCell.builder().replicas(1).start();
                LockServiceClient client = LockServiceClient.connect(cell.urls())) {
            LockServiceLockProvider provider = LockServiceLockProvider.of(client, "host-a");
            LockConfiguration nightly =
                    new LockConfiguration(ClockProvider.now(), "nightly", Duration.ofMinutes(10), Duration.ZERO);
            FencedSimpleLock lock = (FencedSimpleLock) provider.lock(nightly).orElseThrow();
            System.out.println("write with token " + lock.token());
            assertTrue(lock.token() > 0 && lock.isHeld());
            lock.unlock();
        }
    }
}
