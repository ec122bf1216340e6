package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Waiting;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Suspends a follower for longer than the maximum age of DNS answers. When it continues, it first reads old messages and
 * requests, and must not answer with its old state.
 */
@Timeout(120)
@Tag("slow")
final class StoppedReplicaTest {
    private static final String NAME = "web.service.test.ls.";
    private static final String BEFORE = "10.0.0.1";
    private static final String AFTER = "10.0.0.2";
    private static final int MAX_STALE_MS = 1_000;
    private static final Duration STOPPED = Duration.ofSeconds(4);
    private static final int ASKED_MEANWHILE = 100;
    private static final long POLL_NANOS = 1_000_000;

    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        Waiting.result(vertx.close());
    }

    /** The addresses in the answer; empty if there are none or the replica refuses to answer. */
    private static Future<List<String>> ask(DnsClient client) {
        return client.resolveA(NAME).otherwise(List.of());
    }

    private static void until(DnsClient client, String expected) {
        Waiting.until("the address is " + expected, () -> Waiting.result(ask(client)), List.of(expected)::equals);
    }

    private static void register(RetryingClient client, String session, String address) throws Exception {
        String body = "{\"address\":\"" + address + "\",\"port\":80}";
        int status = client.ask("PUT", "/v1/services/web/a", session, body.getBytes(StandardCharsets.UTF_8))
                .status();
        assertTrue(status == 200 || status == 201, "status " + status);
    }

    @Test
    void aReplicaThatWasSuspendedDoesNotReportOldState(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory)) {
            cell.configure("dns: {maxStaleMs: " + MAX_STALE_MS + "}");
            List<Integer> dns = cell.openDns();
            cell.startAll();
            int leader = cell.awaitLeader(0);
            int follower = leader % CellProcesses.REPLICAS + 1;
            RetryingClient client = new RetryingClient(cell, leader, () -> {});
            byte[] opened = client.ask(
                            "POST", "/v1/sessions", null, "{\"leaseMs\":600000}".getBytes(StandardCharsets.UTF_8))
                    .body();
            String session = new JsonObject(Buffer.buffer(opened)).getString("session");
            register(client, session, BEFORE);
            DnsClient asked = vertx.createDnsClient(new DnsClientOptions()
                    .setHost("127.0.0.1")
                    .setPort(dns.get(follower - 1))
                    .setQueryTimeout(20_000));
            until(asked, BEFORE);
            cell.signal(follower, "STOP");
            long stoppedNanos = System.nanoTime();
            register(client, session, AFTER);
            List<Future<List<String>>> meanwhile = new ArrayList<>();
            while (System.nanoTime() - stoppedNanos < STOPPED.toNanos()) {
                if (meanwhile.size() < ASKED_MEANWHILE) {
                    meanwhile.add(ask(asked));
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            cell.signal(follower, "CONT");
            List<String> first = Waiting.await("it answers again")
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> Waiting.result(ask(asked)), addresses -> !addresses.isEmpty());
            assertEquals(List.of(AFTER), first, "it told what was so before it was stopped");
            for (Future<List<String>> each : meanwhile) {
                assertTrue(!Waiting.result(each).contains(BEFORE), "it told what was so before it was stopped");
            }
            assertEquals(List.of(AFTER), Waiting.result(ask(asked)));
        }
    }
}
