package io.lockservice.server.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.FreePorts;
import io.lockservice.server.ReplicaServer;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigFile;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsException;
import io.vertx.core.dns.DnsResponseCode;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica without a leader answers DNS queries only until its data is too old, unless it has {@code dns.staleTtlMs}. */
@Timeout(120)
final class StaleAnswersTest {
    private static final String NAME = "nobody.service.paris.ls.";
    private static final String WEB = "web.service.paris.ls.";
    private static final long POLL_NANOS = 10_000_000;

    private final Vertx vertx = Vertx.vertx();
    private final List<ReplicaServer> running = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws Exception {
        for (ReplicaServer each : running) {
            stop(each);
        }
        vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private static void stop(ReplicaServer replica) throws Exception {
        replica.stop().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    private CellConfig config() throws Exception {
        return config("{maxStaleMs: 1000}");
    }

    private CellConfig config(String dns) throws Exception {
        List<Integer> ports = FreePorts.take(9);
        StringBuilder text = new StringBuilder("cell: paris\ndns: " + dns + "\nreplicas:\n");
        for (int i = 0; i < 3; i++) {
            text.append("- {id: ")
                    .append(i + 1)
                    .append(", host: 127.0.0.1, bus: ")
                    .append(ports.get(3 * i));
            text.append(", http: ").append(ports.get(3 * i + 1));
            text.append(", dns: ").append(ports.get(3 * i + 2)).append("}\n");
        }
        Path file = directory.resolve("cell.yaml");
        Files.writeString(file, text.toString());
        return ConfigFile.read(file);
    }

    private ReplicaServer start(CellConfig config, int id) throws Exception {
        ReplicaServer replica = ReplicaServer.start(config, id, directory.resolve("replica-" + id), failure -> {})
                .toCompletionStage()
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
        running.add(replica);
        return replica;
    }

    private static DnsResponseCode ask(DnsClient client) {
        return ask(client, NAME);
    }

    private static DnsResponseCode ask(DnsClient client, String name) {
        try {
            client.resolveA(name).toCompletionStage().toCompletableFuture().join();
            return DnsResponseCode.NOERROR;
        } catch (CompletionException refused) {
            if (refused.getCause() instanceof DnsException told) {
                return told.code();
            }
            throw refused;
        }
    }

    private static void until(DnsClient client, DnsResponseCode expected) {
        until(client, NAME, expected);
    }

    private static void until(DnsClient client, String name, DnsResponseCode expected) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (ask(client, name) != expected) {
            assertTrue(System.nanoTime() - endNanos < 0, "it is not answered with " + expected);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    @Test
    void refusesQueriesAfterTooLongWithoutALeader() throws Exception {
        CellConfig config = config();
        ReplicaServer alone = start(config, 1);
        DnsClient client = vertx.createDnsClient(alone.dnsPort(), "127.0.0.1");
        assertEquals(DnsResponseCode.REFUSED, ask(client), "the cell has not begun");
        ReplicaServer second = start(config, 2);
        ReplicaServer third = start(config, 3);
        until(client, DnsResponseCode.NXDOMAIN);
        running.remove(second);
        running.remove(third);
        stop(second);
        stop(third);
        until(client, DnsResponseCode.REFUSED);
        start(config, 2);
        until(client, DnsResponseCode.NXDOMAIN);
    }

    private static JsonObject send(String method, String url, String body, String session) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Lockservice-Timeout-Ms", "30000");
        if (!session.isEmpty()) {
            request.header("Lockservice-Session", session);
        }
        String answer = HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.ofString())
                .body();
        return new JsonObject(answer);
    }

    /** Until then it would answer that the services do not exist. */
    @Test
    void refusesQueriesAfterARestartUntilItHasReadTheServices() throws Exception {
        CellConfig config = config();
        ReplicaServer first = start(config, 1);
        start(config, 2);
        ReplicaServer third = start(config, 3);
        String session = send("POST", first.url() + "/v1/sessions", "{\"leaseMs\":600000}", "")
                .getString("session");
        send("PUT", first.url() + "/v1/services/web/a", "{\"address\":\"10.0.0.1\",\"port\":80}", session);
        for (int round = 0; round < 3; round++) {
            running.remove(third);
            stop(third);
            third = start(config, 3);
            DnsClient client = vertx.createDnsClient(third.dnsPort(), "127.0.0.1");
            DnsResponseCode told = ask(client, "a.web.service.paris.ls.");
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (told != DnsResponseCode.NOERROR) {
                assertEquals(DnsResponseCode.REFUSED, told);
                assertTrue(System.nanoTime() - endNanos < 0, "it does not answer");
                told = ask(client, "a.web.service.paris.ls.");
            }
        }
    }

    @Test
    void anIsolatedReplicaKeepsItsNamesAlsoAfterARestart() throws Exception {
        // Long before this age, the replica has noted on its disk that the registration is chosen.
        CellConfig config = config("{maxStaleMs: 3000, staleTtlMs: 1000}");
        ReplicaServer isolated = start(config, 1);
        List<ReplicaServer> others = List.of(start(config, 2), start(config, 3));
        DnsClient client = vertx.createDnsClient(isolated.dnsPort(), "127.0.0.1");
        String session = send("POST", isolated.url() + "/v1/sessions", "{\"leaseMs\":600000}", "")
                .getString("session");
        send("PUT", isolated.url() + "/v1/services/web/a", "{\"address\":\"10.0.0.1\",\"port\":80}", session);
        until(client, WEB, DnsResponseCode.NOERROR);
        until(client, DnsResponseCode.NXDOMAIN);

        for (ReplicaServer each : others) {
            running.remove(each);
            stop(each);
        }
        until(client, DnsResponseCode.REFUSED);
        assertEquals(List.of("10.0.0.1"), addresses(client));

        running.remove(isolated);
        stop(isolated);
        start(config, 1);
        until(client, WEB, DnsResponseCode.NOERROR);
        assertEquals(List.of("10.0.0.1"), addresses(client));
        assertEquals(DnsResponseCode.REFUSED, ask(client));

        start(config, 2);
        until(client, DnsResponseCode.NXDOMAIN);
    }

    private static List<String> addresses(DnsClient client) {
        return client.resolveA(WEB).toCompletionStage().toCompletableFuture().join();
    }
}
