package io.lockservice.server.names;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsException;
import io.vertx.core.dns.DnsResponseCode;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replica without a leader answers DNS queries only until its data is too old, unless it has {@code dns.staleTtlMs}. */
@Timeout(120)
@Tag("long")
final class StaleAnswersTest {
    private static final String NAME = "nobody.service.paris.ls.";
    private static final String WEB = "web.service.paris.ls.";
    private static final String TIMEOUT = "Lockservice-Timeout-Ms";

    private final Vertx vertx = Vertx.vertx();
    private final LocalCell cell;

    StaleAnswersTest(@TempDir Path directory) throws IOException {
        cell = new LocalCell(directory, "paris", 3, "dns: {maxStaleMs: 1000}", "dns");
    }

    @AfterEach
    void stop() throws Exception {
        cell.close();
        Waiting.result(vertx.close());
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
        Waiting.until(name + " gets " + expected, () -> ask(client, name), expected::equals);
    }

    @Test
    void refusesQueriesAfterTooLongWithoutALeader() throws Exception {
        cell.start(1);
        DnsClient client = vertx.createDnsClient(cell.replica(1).dnsPort(), "127.0.0.1");
        assertEquals(DnsResponseCode.REFUSED, ask(client), "the cell has not begun");
        cell.start(2, 3);
        until(client, DnsResponseCode.NXDOMAIN);
        cell.stop(2, 3);
        until(client, DnsResponseCode.REFUSED);
        cell.start(2);
        until(client, DnsResponseCode.NXDOMAIN);
    }

    private void register() {
        String opened = cell.send(1, "POST", "/v1/sessions", "{\"leaseMs\":600000}", TIMEOUT, "30000")
                .body();
        String[] headers = {"Lockservice-Session", new JsonObject(opened).getString("session"), TIMEOUT, "30000"};
        cell.send(1, "PUT", "/v1/services/web/a", "{\"address\":\"10.0.0.1\",\"port\":80}", headers);
    }

    /** Until then it would answer that the services do not exist. */
    @Test
    void refusesQueriesAfterARestartUntilItHasReadTheServices() throws Exception {
        cell.started();
        register();
        for (int round = 0; round < 3; round++) {
            cell.stop(3);
            cell.start(3);
            DnsClient client = vertx.createDnsClient(cell.replica(3).dnsPort(), "127.0.0.1");
            // Short pauses give a wrong answer more chances to show.
            DnsResponseCode first = Waiting.await("it answers")
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> ask(client, "a." + WEB), told -> told != DnsResponseCode.REFUSED);
            assertEquals(DnsResponseCode.NOERROR, first);
        }
    }

    @Test
    void anIsolatedReplicaKeepsItsNamesAlsoAfterARestart() throws Exception {
        // Long before this age, the replica has noted on its disk that the registration is chosen.
        cell.configure("dns: {maxStaleMs: 3000, staleTtlMs: 1000}");
        cell.started();
        DnsClient client = vertx.createDnsClient(cell.replica(1).dnsPort(), "127.0.0.1");
        register();
        until(client, WEB, DnsResponseCode.NOERROR);
        until(client, DnsResponseCode.NXDOMAIN);

        cell.stop(2, 3);
        until(client, DnsResponseCode.REFUSED);
        assertEquals(List.of("10.0.0.1"), addresses(client));

        cell.stop(1);
        cell.start(1);
        until(client, WEB, DnsResponseCode.NOERROR);
        assertEquals(List.of("10.0.0.1"), addresses(client));
        assertEquals(DnsResponseCode.REFUSED, ask(client));

        cell.start(2);
        until(client, DnsResponseCode.NXDOMAIN);
    }

    private static List<String> addresses(DnsClient client) {
        return client.resolveA(WEB).toCompletionStage().toCompletableFuture().join();
    }
}
