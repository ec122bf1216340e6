package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import io.lockservice.wire.Version;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cell from the previous release and downgrades it again, one replica at a time, while clients write. No request may fail. The
 * log contains what releases could handle differently: the wording of refusals, large files, and comparisons of the replicas' states.
 */
@Tag("long")
final class UpgradeTest {
    /** The number of slots between two comparisons of the states. */
    private static final int DIGEST_EVERY = 100;

    private static final byte[] LARGE = new byte[300_000];
    private static final byte[] NO_BODY = {};

    private static final String SETTING = "/v1/files/ls/local/config/app";

    private CellProcesses cell;
    private RetryingClient client;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        Arrays.fill(LARGE, (byte) 'x');
        cell = new CellProcesses(directory);
        cell.configure("files: {maxContentBytes: 400000}");
        cell.configure("digest: {everySlots: " + DIGEST_EVERY + "}");
        client = new RetryingClient(cell, 1, () -> {});
    }

    private void start() throws Exception {
        cell.useRelease(Release.PREVIOUS);
        cell.startAll();
        cell.awaitAllCaughtUp();
        assertEquals(
                201, client.ask("PUT", "/v1/files/ls/local/large", null, LARGE).status());
        assertEquals(
                404,
                client.ask("DELETE", "/v1/nodes/ls/local/absent", null, NO_BODY).status());
        assertEquals(413, client.ask("POST", "/v1/txn", null, tooLarge()).status());
        assertEquals(200, lock("/ls/local/held", session()).status());
    }

    @AfterEach
    void stop() {
        cell.close();
    }

    private static byte[] tooLarge() {
        String content = "y".repeat(450_000);
        String write = "{\"op\":\"write\",\"name\":\"/ls/local/refused\",\"content\":\"" + content + "\"}";
        return ("{\"then\":[" + write + "]}").getBytes(StandardCharsets.UTF_8);
    }

    private void assertEverythingIsThere() throws Exception {
        assertEquals(
                LARGE.length,
                client.ask("GET", "/v1/files/ls/local/large", null, NO_BODY).body().length);
        assertEquals(
                404,
                client.ask("GET", "/v1/files/ls/local/refused", null, NO_BODY).status());
        assertEquals(409, lock("/ls/local/held", session()).status());
        for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
            assertFalse(cell.log(id).contains("damaged"), cell.log(id));
            assertFalse(Files.exists(cell.data(id).resolve("set-aside-1")), cell.log(id));
            assertFalse(Files.exists(cell.data(id).resolve("distrusted")), cell.log(id));
            // A release with the current version compares its state with that of the current program.
            assertFalse(cell.log(id).contains("has digest") || cell.log(id).contains("states differ"), cell.log(id));
        }
    }

    private String session() throws Exception {
        byte[] open = "{\"leaseMs\":600000}".getBytes(StandardCharsets.UTF_8);
        return client.ask("POST", "/v1/sessions", null, open)
                .json()
                .get("session")
                .asText();
    }

    private RetryingClient.Answer lock(String name, String session) throws Exception {
        return client.ask("PUT", "/v1/locks" + name, session, "{}".getBytes(StandardCharsets.UTF_8));
    }

    /** So that the next version starts from a checkpoint of this one. */
    private void takeCheckpoints() throws Exception {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        List<CompletableFuture<HttpResponse<Void>>> downloads = IntStream.rangeClosed(1, CellProcesses.REPLICAS)
                .mapToObj(id -> HttpRequest.newBuilder(cell.uri(id, "/v1/cell/checkpoint"))
                        .build())
                .map(request -> http.sendAsync(request, HttpResponse.BodyHandlers.discarding()))
                .toList();
        for (var download : downloads) {
            assertEquals(
                    200,
                    download.get(CellProcesses.WITHIN.toSeconds(), TimeUnit.SECONDS)
                            .statusCode());
        }
    }

    private JsonNode awaitLevel(int level) throws InterruptedException {
        return cell.awaitCell(now -> now.path("level").asInt() == level);
    }

    private void stop(int id) throws Exception {
        cell.signal(id, "TERM");
        cell.awaitExit(id);
    }

    private void restartOneByOne(Workload workload) throws Exception {
        for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
            stop(id);
            cell.start(id);
            cell.awaitAnswer(id);
            cell.awaitAllCaughtUp();
            // The replicas compare their states while they run different versions.
            workload.awaitMore(3 * DIGEST_EVERY);
            assertTrue(cell.process(id).isAlive(), cell.log(id));
        }
    }

    @Test
    void aCellOfThePreviousReleaseIsUpgradedAndDowngradedWhileItServes() throws Exception {
        start();
        long written = writeSetting("of the release");
        String cellId =
                cell.awaitCell(now -> now.path("id").isTextual()).get("id").asText();
        takeCheckpoints();
        Workload workload = new Workload(cell);
        workload.start();
        workload.awaitMore(3 * DIGEST_EVERY);

        cell.useCurrent();
        restartOneByOne(workload);
        assertEverythingIsThere();
        assertEquals(
                Release.PREVIOUS.version(),
                awaitLevel(Version.CURRENT).get("oldestVersion").asInt());
        writeSetting("after the upgrade");
        assertEquals(
                "200 of the release",
                client.ask("GET", SETTING + "?revision=" + written, null, NO_BODY)
                        .text());
        assertEquals(200, lock("/ls/local/jobs/nightly", session()).status());
        takeCheckpoints();

        cell.useRelease(Release.PREVIOUS);
        restartOneByOne(workload);
        workload.finish();
        assertEverythingIsThere();
        assertEquals(
                "200 after the upgrade",
                client.ask("GET", SETTING, null, NO_BODY).text());
        assertEquals(409, lock("/ls/local/jobs/nightly", session()).status());
        assertEquals(cellId, cell.awaitCell(_ -> true).get("id").asText());
    }

    private long writeSetting(String text) throws Exception {
        return client.ask("PUT", SETTING + "?parents=true", null, text.getBytes(StandardCharsets.UTF_8))
                .json()
                .get("modifiedRevision")
                .asLong();
    }
}
