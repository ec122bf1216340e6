package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.networks.Networks;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Instances fail and recover while replicas die, limits are full and another team floods the checks. A seed repeats the choices of a run,
 * but not its timing.
 */
@Tag("slow")
final class RandomStatusesTest {
    private static final long SEED = Long.getLong("statuses.seed", 1);
    private static final int ROUNDS = Integer.getInteger("statuses.rounds", 6);
    private static final int INSTANCES = 8;

    /** More than the 2,000 connections that all checks have together. */
    private static final int SILENT = 2_100;

    private static final int BATCH = 100;
    private static final String FULL_QUOTA = "quotas: {nodes: 100}\n";
    private static final String FULL_DISK = "disk: {lowBytes: 1099511627776}\n";

    private enum Fault {
        LEADER_DIES,
        FOLLOWER_DIES,
        LEADER_WITHOUT_NETWORKS,
        FULL_QUOTA,
        FULL_DISKS,
        NONE
    }

    private final Random random = new Random(SEED);
    private final Map<String, Backend> backends = new TreeMap<>();
    private final LocalCell cell;
    private final RegistryCalls calls;

    RandomStatusesTest(@TempDir Path directory) throws Exception {
        cell = new LocalCell(directory, 3, RegistryCalls.CHECKS);
        calls = new RegistryCalls(cell);
    }

    @Test
    void eachStatusBecomesTheTrueOneAndNoOtherChanges() throws Exception {
        try (cell;
                CheckedPorts ports = new CheckedPorts()) {
            cell.started();
            for (int i = 0; i < INSTANCES; i++) {
                Backend backend = new Backend("i" + i, "127.0.0.1");
                backends.put("i" + i, backend);
                // A single wrong outcome would show.
                calls.must(
                        "PUT", "/v1/services/web/i" + i, backend.registration("\"http\":\"/health\",\"failures\":1"));
            }
            awaitTruth();
            flood(ports.silent());
            List<Fault> faults = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                if (faults.isEmpty()) {
                    Collections.addAll(faults, Fault.values());
                    Collections.shuffle(faults, random);
                }
                round(faults.remove(0));
            }
        } catch (RuntimeException | AssertionError failed) {
            throw new AssertionError("with -Dstatuses.seed=" + SEED, failed);
        } finally {
            backends.values().forEach(Backend::close);
        }
    }

    private void flood(int port) {
        JsonObject check = JsonObject.of("http", "/", "intervalMs", 500, "timeoutMs", 30_000);
        String content = JsonObject.of("address", "127.0.0.1", "port", port, "check", check)
                .encode();
        calls.must("PUT", "/v1/services/flood/0", content);
        for (int first = 0; first < SILENT; first += BATCH) {
            List<JsonObject> writes = IntStream.range(first, first + BATCH)
                    .mapToObj(i ->
                            JsonObject.of("op", "write", "name", "/ls/test/services/flood/" + i, "content", content))
                    .toList();
            calls.must("POST", "/v1/txn", JsonObject.of("then", writes).encode());
        }
        Waiting.until("the other team has its whole share", () -> floodShare() == 2_000 * 8 / 9 + 1);
    }

    private long floodShare() {
        calls.asked = calls.leader();
        return calls.get("/v1/quotas").getJsonArray("quotas").stream()
                .map(JsonObject.class::cast)
                .filter(each -> each.getString("quota").equals("checkConnections"))
                .flatMap(each -> each.getJsonArray("users").stream().map(JsonObject.class::cast))
                .filter(each -> each.getString("name").endsWith("/services/flood"))
                .mapToLong(each -> each.getLong("used"))
                .sum();
    }

    private void round(Fault fault) throws Exception {
        Map<String, String> before = verdicts("since");
        int leader = calls.leader();
        int follower = leader % 3 + 1;
        switch (fault) {
            case FULL_QUOTA -> restartAll(FULL_QUOTA, 429);
            case FULL_DISKS -> restartAll(FULL_DISK, 507);
            case LEADER_WITHOUT_NETWORKS -> calls.leadWith(Networks.NONE);
            case LEADER_DIES, FOLLOWER_DIES, NONE -> {}
        }
        // The first instance stays healthy throughout.
        backends.forEach((id, backend) -> {
            if (!id.equals("i0") && random.nextBoolean()) {
                backend.health = backend.health == 200 ? (random.nextBoolean() ? Backend.HANGS_UP : 503) : 200;
                before.remove(id);
            }
        });
        int dead = fault == Fault.LEADER_DIES ? leader : fault == Fault.FOLLOWER_DIES ? follower : 0;
        if (dead != 0) {
            calls.asked = dead % 3 + 1;
            cell.replica(dead).kill().await();
        }
        awaitTruth();
        if (dead != 0 || fault == Fault.LEADER_WITHOUT_NETWORKS) {
            restart(dead == 0 ? calls.leader() : dead);
        }
        Map<String, String> after = verdicts("since");
        after.keySet().retainAll(before.keySet());
        assertEquals(before, after, "an instance that did nothing has changed its status, in " + fault);
    }

    private void restartAll(String limit, int refusal) throws Exception {
        cell.configure(RegistryCalls.CHECKS + limit);
        for (int id = 1; id <= 3; id++) {
            restart(id);
        }
        Waiting.until("the cell is full", () -> {
            calls.send("DELETE", "/v1/nodes/ls/local/more", "");
            return calls.send("PUT", "/v1/files/ls/local/more", "x").statusCode() == refusal;
        });
    }

    private void restart(int id) throws Exception {
        cell.replica(id).kill().await();
        cell.start(id);
        cell.awaitReady(1, 2, 3);
    }

    /** Also waits until each instance that answers has had two more attempts, so that a wrong outcome has had its chance. */
    private void awaitTruth() {
        Map<String, String> truth = new TreeMap<>();
        backends.forEach((id, backend) -> truth.put(id, backend.health == 200 ? "up" : "down"));
        Map<Backend, Integer> checks =
                backends.values().stream().collect(Collectors.toMap(each -> each, each -> each.checks.get()));
        Waiting.until("the statuses are " + truth, () -> verdicts("status").equals(truth));
        checks.forEach((backend, count) -> Waiting.until("more checks", () -> backend.checks.get() >= count + 2));
        assertEquals(truth, verdicts("status"));
    }

    private Map<String, String> verdicts(String field) {
        return calls.get("/v1/services/web?status=any").getJsonArray("instances").stream()
                .map(JsonObject.class::cast)
                .collect(Collectors.toMap(
                        each -> each.getString("id"),
                        each -> each.getJsonObject("verdicts")
                                .getJsonObject("check")
                                .getString(field)));
    }
}
