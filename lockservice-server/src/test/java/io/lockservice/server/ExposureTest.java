package io.lockservice.server;

import static io.lockservice.settings.Setting.DISK_LOW_BYTES;
import static io.lockservice.settings.Setting.DISK_RESERVE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.StaticToken;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Member;
import io.lockservice.server.config.CellConfig.Security;
import io.lockservice.server.security.Exposure;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Where a replica listens, and who may use it there. */
@Timeout(60)
@Tag("long")
class ExposureTest {
    /** No machine has this address (RFC 5737). So a replica that tries to listen there does not start. */
    private static final String ELSEWHERE = "192.0.2.1";

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @Test
    void aNewReplicaListensOnThisMachineOnly() throws Exception {
        try (LogLines log = new LogLines(Exposure.class.getName())) {
            ReplicaServer server = start(config(ELSEWHERE, Security.DEFAULT));
            try {
                assertTrue(server.url().startsWith("http://127.0.0.1:"), server.url());
                assertEquals(200, send(server, "GET", "/health/live", "").statusCode());
                assertEquals(
                        1,
                        log.containing("add the line 'security: {mode: open}' to the configuration")
                                .size());
            } finally {
                stop(server);
            }
        }
        assertRefused(config(ELSEWHERE, new Security(true, Set.of(), null, null)));
    }

    /** Earlier versions made directories without the mark. */
    @Test
    void anUpgradedReplicaListensWhereItDid() throws Exception {
        stop(start(config("127.0.0.1", Security.DEFAULT)));
        Files.delete(directory.resolve("data/closed-by-default"));
        try (LogLines log = new LogLines(Exposure.class.getName())) {
            assertRefused(config(ELSEWHERE, Security.DEFAULT));
            assertEquals(
                    1,
                    log.containing("everybody who reaches it at 192.0.2.1 may do everything. Set up tokens")
                            .size());
        }
    }

    @Test
    void aReplicaOnLoopbackServesOnlyItsOwnHostNames() throws Exception {
        ReplicaServer server = start(config("127.0.0.1", Security.DEFAULT));
        try {
            for (String path : List.of("/v1/cell", "/v1/cell/checkpoint", "/v1/channel", "/metrics")) {
                String reply = get(server, path, "page.example:7301");
                assertTrue(reply.startsWith("HTTP/1.1 403") && reply.contains("http.allowedHosts"), reply);
            }
            assertTrue(get(server, "/health/live", "probe.example").startsWith("HTTP/1.1 200"));
            for (String host : List.of("LocalHost:1", "[::1]:7301", "10.1.2.3")) {
                assertTrue(get(server, "/v1/whoami", host).startsWith("HTTP/1.1 200"), host);
            }
        } finally {
            stop(server);
        }
    }

    /** Earlier versions left the mark empty. */
    @Test
    void anUpgradedReplicaStillServesTheNameOfItsProxy() throws Exception {
        CellConfig config = config("127.0.0.1", Security.DEFAULT);
        stop(start(config));
        Files.writeString(directory.resolve("data/closed-by-default"), "");
        ReplicaServer server = start(config);
        try {
            assertTrue(get(server, "/v1/whoami", "proxy.example").startsWith("HTTP/1.1 200"));
        } finally {
            stop(server);
        }
    }

    @Test
    void tokensDoNotProtectTheBus() {
        try (LogLines log = new LogLines(Exposure.class.getName())) {
            CellConfig config = config(ELSEWHERE, new Security(false, Set.of(), directory.resolve("tokens.txt"), null));
            Member replica = config.replicas().get(0);
            assertEquals(replica, Exposure.limit(config, replica, false));
            assertEquals(1, log.containing("can pose as a replica").size());
        }
    }

    @Test
    void anIdempotencyKeyBelongsToItsPrincipal() throws Exception {
        Path tokens = Files.writeString(
                directory.resolve("tokens.txt"),
                StaticToken.of("alice", "a").line() + "\n"
                        + StaticToken.of("bob", "b").line() + "\n");
        ReplicaServer server = start(config("127.0.0.1", new Security(false, Set.of(), tokens, null)));
        try {
            String file = "/v1/files/ls/test/x";
            String[] alice = {"Authorization", "Bearer a", "Idempotency-Key", "k"};
            String[] bob = {"Authorization", "Bearer b", "Idempotency-Key", "k"};
            assertEquals(201, send(server, "PUT", file, "hers", alice).statusCode());
            assertEquals(200, send(server, "PUT", file, "his", bob).statusCode());
            assertEquals(201, send(server, "PUT", file, "hers", alice).statusCode(), "the first outcome");
            assertEquals("his", send(server, "GET", file, "", alice).body());
            assertEquals(401, send(server, "GET", file, "").statusCode());
        } finally {
            stop(server);
        }
    }

    /** The JDK's client does not send another Host than that of the URL. */
    private static String get(ReplicaServer server, String path, String host) throws IOException {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), URI.create(server.url()).getPort())) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void assertRefused(CellConfig config) {
        ExecutionException refused = assertThrows(ExecutionException.class, () -> start(config));
        assertTrue(
                String.valueOf(refused.getMessage()).contains("cannot open its bus at 192.0.2.1"), refused.toString());
    }

    private static CellConfig config(String listen, Security security) {
        List<Integer> ports = FreePorts.take(2);
        return CellConfig.of("test", List.of(new Member(1, "127.0.0.1", listen, ports.get(0), ports.get(1), 0)))
                .withSettings(Settings.DEFAULT.with(DISK_LOW_BYTES, 0).with(DISK_RESERVE_BYTES, 0))
                .withSecurity(security);
    }

    private ReplicaServer start(CellConfig config) throws Exception {
        return ReplicaServer.start(config, 1, directory.resolve("data"), failure -> {})
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    private static void stop(ReplicaServer server) throws Exception {
        server.stop().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private HttpResponse<String> send(ReplicaServer server, String method, String path, String body, String... headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(server.url() + path)).method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }
}
