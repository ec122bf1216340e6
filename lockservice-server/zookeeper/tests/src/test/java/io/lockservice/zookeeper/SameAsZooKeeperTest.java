package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.DeleteRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same requests to a real ZooKeeper and to a cell, and compares replies, errors, notifications, stats and zxids. The clients also
 * leave, reconnect and close their sessions.
 * {@code -Dzookeeper.seed} and {@code -Dzookeeper.requests} choose other runs.
 */
@Tag("zookeeper")
class SameAsZooKeeperTest {
    private static final int REQUESTS = Integer.getInteger("zookeeper.requests", 10_000);
    private static final long SEED = Long.getLong("zookeeper.seed", 1);

    private static final int SHOWN = 5;

    @Test
    void bothGiveTheSameOutcomes(@TempDir File data) throws IOException, InterruptedException {
        // Each removes empty containers when its clock says so. Here neither does.
        try (RealZooKeeper real = new RealZooKeeper(data);
                LockServiceCell cell = LockServiceCell.builder()
                        .replicas(1)
                        .zooKeeper(true)
                        .setting("files.emptyKeepMs", 86_400_000)
                        .setting("zookeeper.minSessionTimeoutMs", 60_000)
                        .start();
                Transcriber theirs = new Transcriber(withOneChildMore(real.address()));
                Transcriber ours = new Transcriber(cell.zooKeeperServers()[0])) {
            Set<String> seen = compare(theirs, ours);
            assertTrue(
                    seen.containsAll(Set.of(
                            "OK",
                            "NONODE",
                            "NODEEXISTS",
                            "NOTEMPTY",
                            "BADVERSION",
                            "NOAUTH",
                            "INVALIDACL",
                            "NOCHILDRENFOREPHEMERALS",
                            "NOWATCHER",
                            "BADARGUMENTS",
                            "UNIMPLEMENTED",
                            "RESTORED",
                            "EXPIRED",
                            "REFUSED",
                            "GRANTED")),
                    seen::toString);
        }
    }

    /** A cell counts {@code /zookeeper} among the children that the root has had, and ZooKeeper does not. */
    private static String withOneChildMore(String server) throws IOException {
        try (Wire wire = Wire.open(server, 60_000)) {
            wire.create("/first", "", CreateMode.PERSISTENT);
            wire.call(OpCode.delete, new DeleteRequest("/first", -1));
        }
        return server;
    }

    /** Returns the results that occurred. */
    private static Set<String> compare(Transcriber theirs, Transcriber ours) throws IOException {
        SplittableRandom random = new SplittableRandom(SEED);
        RandomRequests requests = new RandomRequests(random.nextLong());
        RandomConnections connections = new RandomConnections(random.split(), requests);
        Deque<String> latest = new ArrayDeque<>();
        Set<String> seen = new TreeSet<>();
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < REQUESTS && differences.size() < SHOWN; i++) {
            int client = random.nextInt(Transcriber.CLIENTS);
            while (connections.isAway(client) && random.nextInt(10) > 0) {
                client = random.nextInt(Transcriber.CLIENTS);
            }
            int sender = client;
            RandomRequests.Drawn drawn = requests.next();
            RandomConnections.Step step = connections.isAway(client) || random.nextInt(60) == 0
                    ? connections.next(client)
                    : new RandomConnections.Step("sends " + drawn, server -> server.outcome(sender, drawn));
            String expected = step.action().at(theirs);
            String actual = step.action().at(ours);
            latest.add((i + ": client " + client + " " + step.name() + " and gets " + expected).replace("\n", ""));
            while (latest.size() > SHOWN) {
                latest.remove();
            }
            if (!expected.equals(actual)) {
                differences.add(String.join("\n", latest) + "\nbut the cell says " + actual);
            }
            seen.add(expected.substring(0, expected.indexOf(' ')));
            theirs.takeCreated().forEach(requests::created);
            if (step.name().startsWith("sends " + OpCode.delete + " ")
                    && drawn.request() instanceof DeleteRequest delete
                    && (expected.startsWith("OK") || expected.startsWith("NONODE"))) {
                requests.deleted(delete.getPath());
            }
        }
        assertEquals("", String.join("\n\n", differences), "with -Dzookeeper.seed=" + SEED);
        return seen;
    }
}
