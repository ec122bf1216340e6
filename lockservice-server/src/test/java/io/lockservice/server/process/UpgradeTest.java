package io.lockservice.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Name;
import io.lockservice.cell.StateMachine;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Release;
import io.lockservice.server.backup.OfflineBackup;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ConfigFile;
import io.lockservice.server.config.Invocation;
import io.lockservice.server.storage.checkpoint.BackupFile;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Version;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Upgrades a cell from each release and downgrades it again, one replica at a time, while clients write. The log contains what
 * versions could handle differently: the wording of refusals, large files, and comparisons of the replicas' states.
 */
@Tag("long")
final class UpgradeTest {
    /** The number of slots between two comparisons of the states. */
    private static final int DIGEST_EVERY = 100;

    private static final byte[] LARGE = new byte[300_000];
    private static final byte[] NO_BODY = {};

    /** The last release that recorded no cluster version. */
    private static final int PREVIOUS = 6;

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

    private void start(Release release) throws Exception {
        cell.useRelease(release);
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

    /** Version 1 checks the size of this file only when it applies the write. */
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

    private int finishUpgrade() throws Exception {
        return client.ask("POST", "/v1/cell/upgrade/finish", null, NO_BODY).status();
    }

    private void stop(int id) throws Exception {
        cell.signal(id, "TERM");
        cell.awaitExit(id);
    }

    /** The command {@code backup} finds the states before and after a write in data that only a release has written. */
    private void assertBackupsFromTheLogOf(int id) throws Exception {
        CellConfig config = ConfigFile.read(cell.data(id).resolveSibling("cell.yaml"));
        List<String> writes = new ArrayList<>();
        OfflineBackup.run(new Invocation.Backup(cell.data(id), null, null, null, config), writes::add);
        for (String write : List.of("write-file /ls/test/large", "acquire /ls/test/held")) {
            String line = writes.stream()
                    .filter(each -> each.endsWith("done  " + write))
                    .findFirst()
                    .orElseThrow();
            long slot = Long.parseLong(line.split(" ", 2)[0]);
            Path backup = cell.data(id).resolveSibling("before-" + slot);
            OfflineBackup.run(new Invocation.Backup(cell.data(id), backup, slot, null, config), left -> {});
            StateMachine state = BackupFile.proveAndRead(backup, "test", 0).state();
            assertEquals(write.startsWith("acquire"), state.stat(new Name("/ls/test/large")) != null);
            assertNull(state.stat(new Name("/ls/test/refused")));
            assertNull(state.stat(new Name("/ls/test/held")));
        }
    }

    /** Replica 1 is stopped already. */
    private void restartOneByOne(Workload workload) throws Exception {
        for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
            if (id > 1) {
                stop(id);
            }
            cell.start(id);
            cell.awaitAnswer(id);
            cell.awaitAllCaughtUp();
            // The replicas compare their states while they run different versions.
            workload.awaitMore(3 * DIGEST_EVERY);
            assertTrue(cell.process(id).isAlive(), cell.log(id));
        }
    }

    @Test
    void aCellOfTheLastReleaseIsUpgradedAndDowngradedWhileItServes() throws Exception {
        upgradeAndDowngrade(Release.PREVIOUS);
    }

    @ParameterizedTest
    @MethodSource("io.lockservice.process.Release#onlyPrevious")
    @Tag("releases")
    void aCellOfAnOlderReleaseIsUpgradedAndDowngradedWhileItServes(Release release) throws Exception {
        upgradeAndDowngrade(release);
    }

    private void upgradeAndDowngrade(Release release) throws Exception {
        start(release);
        long written = writeSetting("of the release");
        takeCheckpoints();
        Workload workload = new Workload(cell);
        workload.start();
        workload.awaitMore(3 * DIGEST_EVERY);
        cell.useCurrent();
        stop(1);
        assertBackupsFromTheLogOf(1);
        restartOneByOne(workload);
        assertEverythingIsThere();
        awaitLevel(Version.CURRENT);
        String cellId =
                cell.awaitCell(now -> now.path("id").isTextual()).get("id").asText();
        writeSetting("before the finish");
        assertEarlierVersion(release, written);
        assertForcedReleasesKeepToTheirTokens(release);
        // This version has its own rules for locks. Version 1 must still be able to read them.
        assertEquals(200, lock("/ls/local/jobs/nightly", session()).status());
        assertEquals(
                release.version(),
                awaitLevel(Version.CURRENT).get("oldestVersion").asInt());
        takeCheckpoints();
        cell.useRelease(release);
        stop(1);
        restartOneByOne(workload);
        workload.finish();
        assertEverythingIsThere();
        assertEquals(
                200,
                client.ask("GET", "/v1/locks/ls/local/jobs/nightly", null, NO_BODY)
                        .status());
        assertRollbackAfterTheFinish();
        assertEquals(cellId, cell.awaitCell(now -> true).get("id").asText());
    }

    private void assertForcedReleasesKeepToTheirTokens(Release release) throws Exception {
        String path = "/v1/locks/ls/local/forced";
        String force = path + "?force=true&token=";
        String stuck = force + lock("/ls/local/forced", session()).json().get("token");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertEquals(
                    1,
                    client.ask("DELETE", stuck, null, NO_BODY, "forced")
                            .json()
                            .path("released")
                            .size());
        }
        byte[] shared = "{\"mode\":\"shared\"}".getBytes(StandardCharsets.UTF_8);
        String one = force + client.ask("PUT", path, session(), shared).json().get("token");
        String both = one + "&token="
                + client.ask("PUT", path, session(), shared).json().get("token");
        assertEquals(
                "not-held",
                client.ask("DELETE", stuck, null, NO_BODY).json().path("code").asText());
        if (!Feature.FORCED_TOKENS.isKnownTo(release.version())) {
            assertEquals(
                    "replica-too-old",
                    client.ask("DELETE", one, null, NO_BODY).json().path("code").asText());
        }
        assertEquals(
                2,
                client.ask("DELETE", both, null, NO_BODY)
                        .json()
                        .path("released")
                        .size());
    }

    private long writeSetting(String text) throws Exception {
        return client.ask("PUT", SETTING + "?parents=true", null, text.getBytes(StandardCharsets.UTF_8))
                .json()
                .get("modifiedRevision")
                .asLong();
    }

    /** The history of a release survives the upgrade. If the release had none, the cell has none until the finish. */
    private void assertEarlierVersion(Release release, long written) throws Exception {
        RetryingClient.Answer earlier = client.ask("GET", SETTING + "?revision=" + written, null, NO_BODY);
        if (Feature.HISTORY.isKnownTo(release.version())) {
            assertEquals("of the release", new String(earlier.body(), StandardCharsets.UTF_8));
            return;
        }
        JsonNode gone = earlier.json();
        assertEquals("version-gone", gone.get("code").asText(), gone::toString);
        assertTrue(gone.get("detail").asText().endsWith("run lockctl upgrade finish"), gone::toString);
        byte[] rule = "{\"versions\":5}".getBytes(StandardCharsets.UTF_8);
        assertEquals(
                409, client.ask("PUT", "/v1/history-rules/ls/local", null, rule).status());
    }

    private void assertRollbackAfterTheFinish() throws Exception {
        cell.close();
        cell.useCurrent();
        cell.startAll();
        cell.awaitAllCaughtUp();
        assertEquals(202, finishUpgrade());
        cell.awaitCell(now -> now.path("oldestVersion").asInt() == Version.CURRENT);
        byte[] back = ("{\"revision\":" + (writeSetting("wrong") - 1) + "}").getBytes(StandardCharsets.UTF_8);
        assertEquals(
                200,
                client.ask("POST", "/v1/rollback/ls/local/config", null, back).status());
        assertEquals(
                "before the finish",
                new String(client.ask("GET", SETTING, null, NO_BODY).body(), StandardCharsets.UTF_8));
        assertEverythingIsThere();
    }

    @Test
    @Tag("releases")
    void anUpgradeWithAMemberDownKeepsTheRulesAndIsFinishedOnceThatMemberIsUpgraded() throws Exception {
        start(Release.PREVIOUS);
        cell.close();
        cell.useCurrent();
        cell.start(1);
        cell.start(2);
        assertTrue(awaitLevel(PREVIOUS).get("heldBack").asText().startsWith("replica 3 has not told its version"));
        String session = session();
        assertEquals(200, lock("/ls/local/result", session).status());
        assertEquals(
                200, client.ask("PUT", "/v1/files/ls/local/result", null, LARGE).status());
        assertEquals(
                200,
                client.ask("DELETE", "/v1/locks/ls/local/result", session, NO_BODY)
                        .status());
        assertEquals(
                200,
                client.ask("GET", "/v1/files/ls/local/result", null, NO_BODY).status());
        assertEquals(409, finishUpgrade());

        cell.start(3);
        awaitLevel(Version.CURRENT);
        assertEquals(202, finishUpgrade());
        assertEverythingIsThere();

        cell.kill(3);
        cell.useRelease(Release.PREVIOUS);
        cell.start(3);
        // It stops at the finish in its own log, unless a checkpoint covers that or it has not noted it as chosen.
        cell.awaitCell(now -> !cell.process(3).isAlive()
                || now.get("replicas").get(2).path("refusal").isTextual());
        assertTrue(cell.process(3).isAlive() || cell.log(3).contains("needs a newer version"), cell.log(3));
    }

    /** Stops all replicas at the same time, and a supervisor restarts them. */
    @Test
    @Tag("releases")
    void aCellIsUpgradedAllAtOnceByASupervisor() throws Exception {
        start(Release.PREVIOUS);
        ExecutorService supervisor = Executors.newSingleThreadExecutor();
        try {
            Workload workload = new Workload(cell);
            workload.start();
            workload.awaitMore(3 * DIGEST_EVERY);
            cell.useCurrent();
            Future<?> supervision = supervisor.submit(this::restartStoppedReplicas);
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                cell.signal(id, "TERM");
            }
            workload.awaitMore(3 * DIGEST_EVERY);
            cell.awaitAllCaughtUp();
            workload.finish();
            supervision.cancel(true);
            assertEverythingIsThere();
            assertEquals(
                    Version.FIRST,
                    awaitLevel(Version.CURRENT).get("oldestVersion").asInt());
        } finally {
            supervisor.shutdownNow();
        }
    }

    private void restartStoppedReplicas() {
        while (!Thread.currentThread().isInterrupted()) {
            for (int id = 1; id <= CellProcesses.REPLICAS; id++) {
                if (!cell.process(id).isAlive()) {
                    cell.start(id);
                }
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }
}
