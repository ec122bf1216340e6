package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SyncRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ZooKeeper promises its clients, while replicas fail. */
@Tag("zookeeper")
class PromisesTest {
    private static final int TIMEOUT_MS = 30_000;
    private static final LockServiceCell CELL = LockServiceCell.builder()
            .zooKeeper(true)
            .setting("files.emptyKeepMs", 100)
            .start();

    private final String[] servers = CELL.zooKeeperServers();

    @AfterEach
    void repair() {
        CELL.repair();
    }

    @AfterAll
    static void close() {
        CELL.close();
    }

    /** The id of one of the two followers. */
    private static int follower(int which) {
        return (CELL.leader() + which) % 3 + 1;
    }

    private Wire open(int replica) throws IOException {
        return Wire.open(servers[replica - 1], TIMEOUT_MS);
    }

    private static SetDataRequest set(String path, int version) {
        return new SetDataRequest(path, new byte[0], version);
    }

    @Test
    void requestsAreAnsweredInTheirOrderAndReadsSeeTheWritesBeforeThem() throws IOException {
        try (Wire wire = open(follower(0))) {
            wire.create("/order", "", CreateMode.PERSISTENT);
            for (int version = 0; version < 500; version++) {
                wire.send(OpCode.setData, set("/order", version));
                if (version % 50 == 0) {
                    wire.send(OpCode.delete, new DeleteRequest("/none", -1));
                    wire.send(OpCode.exists, new ExistsRequest("/order", false));
                }
            }
            for (int version = 0; version < 500; version++) {
                assertEquals(
                        version + 1,
                        wire.reply().as(new SetDataResponse()).getStat().getVersion());
                if (version % 50 == 0) {
                    assertEquals(Code.NONODE, wire.reply().code());
                    assertEquals(
                            version + 1,
                            wire.reply().as(new ExistsResponse()).getStat().getVersion());
                }
            }
        }
    }

    @Test
    void aClientHearsOfAChangeBeforeItSeesIt() throws IOException {
        try (Wire writer = open(follower(0));
                Wire reader = open(follower(1))) {
            reader.create("/heard", "", CreateMode.PERSISTENT);
            for (int version = 0; version < 50; version++) {
                reader.stat("/heard", true);
                writer.send(OpCode.setData, set("/heard", version));
                while (reader.stat("/heard", false).getVersion() == version) {
                    assertEquals(List.of(), reader.takeNotifications());
                }
                assertEquals(List.of("NodeDataChanged /heard"), reader.takeNotifications());
            }
        }
    }

    @Test
    void aSessionSeesItsWritesAtAReplicaThatWasBehind() throws IOException {
        int behind = follower(0);
        try (Wire first = open(CELL.leader())) {
            CELL.kill(behind);
            first.create("/time", "", CreateMode.PERSISTENT);
            for (int version = 0; version < 100; version++) {
                first.call(OpCode.setData, set("/time", version));
            }
            CELL.restart(behind);
            try (Wire second = Wire.resume(servers[behind - 1], first.session())) {
                assertEquals(100, second.stat("/time", false).getVersion());
            }
        }
    }

    @Test
    void aConnectionThatHasLostItsSessionToAnotherWritesNoMore() throws IOException {
        try (Wire first = open(1);
                Wire second = Wire.resume(servers[1], first.session())) {
            assertThrows(IOException.class, () -> first.create("/late", "", CreateMode.PERSISTENT));
            assertEquals(
                    Code.OK, second.create("/late", "", CreateMode.PERSISTENT).code());
        }
    }

    @Test
    void aSilentSessionExpiresAndIsToldSo() throws IOException, InterruptedException, KeeperException {
        try (Listening other = new Listening(servers)) {
            // The watch comes first, because a slow machine could set it only after the session has expired.
            other.client().addWatch("/silent", AddWatchMode.PERSISTENT);
            try (Wire silent = Wire.open(servers[CELL.leader() - 1], 3_000)) {
                assertEquals(
                        Code.OK,
                        silent.create("/silent", "", CreateMode.EPHEMERAL).code());
                other.await("NodeDeleted /silent");
                try (Wire again = Wire.resume(servers[1], silent.session())) {
                    assertEquals(0, again.session().getTimeOut());
                }
            }
        }
    }

    @Test
    void aWrongPasswordGetsNoSession() throws IOException {
        try (Wire own = open(1);
                Wire other = Wire.resume(
                        servers[0],
                        new ConnectResponse(0, TIMEOUT_MS, own.session().getSessionId(), new byte[16], false))) {
            assertEquals(0, other.session().getTimeOut());
            assertEquals(Code.OK, own.create("/own", "", CreateMode.EPHEMERAL).code());
        }
    }

    @Test
    void aWriteThatMayHaveHappenedEndsTheConnection() throws IOException {
        List<Integer> followers = List.of(follower(0), follower(1));
        try (Wire wire = open(CELL.leader())) {
            followers.forEach(CELL::kill);
            assertThrows(IOException.class, () -> wire.create("/unknown", "", CreateMode.PERSISTENT));
        }
    }

    @Test
    void writesOnTheirWayKeepTheirOrderWhenTheLeaderDies() throws IOException {
        int writes = 400;
        try (Wire wire = open(follower(0))) {
            wire.create("/chain", "", CreateMode.PERSISTENT);
            int answered = 0;
            for (int version = 0; version < writes; version++) {
                wire.send(OpCode.setData, set("/chain", version));
                if (version == writes / 2) {
                    CELL.killLeader();
                }
            }
            try {
                while (answered < writes) {
                    assertEquals(
                            ++answered,
                            wire.reply().as(new SetDataResponse()).getStat().getVersion());
                }
            } catch (EOFException | SocketException lost) {
                // The election was slow. The outcome of the other writes is unknown, which is allowed.
                answered--;
            }
            CELL.repair();
            try (Wire again = Wire.resume(servers[0], wire.session())) {
                assertTrue(again.stat("/chain", false).getVersion() >= answered);
            }
        }
    }

    @Test
    void aClientKeepsItsSessionAndWatchesWhenEachReplicaDiesInTurn()
            throws IOException, InterruptedException, KeeperException {
        try (Listening own = new Listening(servers)) {
            own.client().create("/kept", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            own.client().exists("/once", true);
            own.client().addWatch("/tree", AddWatchMode.PERSISTENT_RECURSIVE);
            for (int replica : CELL.replicas()) {
                CELL.kill(replica);
                CELL.repair();
            }
            own.awaitAnswer();
            try (Wire other = open(1)) {
                assertEquals(
                        own.client().getSessionId(), other.stat("/kept", false).getEphemeralOwner());
                for (String path : List.of("/once", "/tree", "/tree/leaf")) {
                    other.create(path, "", CreateMode.PERSISTENT);
                    own.await("NodeCreated " + path);
                }
            }
        }
    }

    @Test
    void restoringWatchesTellsWhatTheClientHasMissed() throws IOException {
        try (Wire wire = open(1)) {
            for (String path : List.of("/m-data", "/m-gone", "/m-parent", "/m-same")) {
                wire.create(path, "", CreateMode.PERSISTENT);
            }
            long seen = wire.call(OpCode.sync, new SyncRequest("/")).header().getZxid();
            wire.call(OpCode.setData, set("/m-data", -1));
            wire.call(OpCode.delete, new DeleteRequest("/m-gone", -1));
            wire.create("/m-new", "", CreateMode.PERSISTENT);
            wire.create("/m-parent/child", "", CreateMode.PERSISTENT);

            wire.call(
                    OpCode.setWatches,
                    new SetWatches(
                            seen,
                            List.of("/m-data", "/m-gone", "/m-parent", "/m-same"),
                            List.of("/m-new"),
                            List.of("/m-parent", "/m-data")));

            assertEquals(
                    List.of(
                            "NodeDataChanged /m-data",
                            "NodeDeleted /m-gone",
                            "NodeCreated /m-new",
                            "NodeChildrenChanged /m-parent"),
                    wire.takeNotifications());
            wire.call(OpCode.setData, set("/m-same", -1));
            assertEquals(List.of("NodeDataChanged /m-same"), wire.takeNotifications());
        }
    }

    @Test
    void aContainerGoesAfterItsLastChild() throws IOException, InterruptedException, KeeperException {
        try (Listening own = new Listening(servers)) {
            own.client().create("/unused", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
            own.client().create("/box", null, Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
            own.client().create("/box/x", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            own.client().exists("/box", true);
            own.client().delete("/box/x", 0);
            own.await("NodeDeleted /box");
            assertNotNull(own.client().exists("/unused", false));
        }
    }

    @Test
    void whatIsLeftOutIsRefusedAndTheConnectionGoesOn() throws IOException {
        try (Wire wire = open(1)) {
            assertEquals(
                    Code.UNIMPLEMENTED,
                    wire.call(
                                    OpCode.createTTL,
                                    new CreateTTLRequest(
                                            "/ttl",
                                            null,
                                            Ids.OPEN_ACL_UNSAFE,
                                            CreateMode.PERSISTENT_WITH_TTL.toFlag(),
                                            5))
                            .code());
            assertEquals(
                    Code.RECONFIGDISABLED,
                    wire.call(OpCode.reconfig, new ReconfigRequest("", "1", "", -1))
                            .code());
            assertEquals(
                    Code.UNIMPLEMENTED,
                    wire.create("/zookeeper/quota/app", "", CreateMode.PERSISTENT)
                            .code());

            assertEquals(
                    Code.BADARGUMENTS,
                    wire.create("/" + "x".repeat(17_000), "", CreateMode.PERSISTENT)
                            .code());
            assertEquals(
                    Code.OK, wire.create("/small", "", CreateMode.PERSISTENT).code());
        }
    }

    @Test
    void aMultiWithTooManyPartsDoesNothing() throws IOException {
        List<Op> parts = Collections.nCopies(
                2_001, Op.create("/part-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
        try (Wire wire = open(1)) {
            int children = wire.stat("/", false).getNumChildren();
            List<OpResult> results = wire.call(OpCode.multi, new MultiOperationRecord(parts))
                    .as(new MultiResponse())
                    .getResultList();
            assertEquals(new OpResult.ErrorResult(Code.BADARGUMENTS.intValue()), results.get(2_000));
            assertTrue(wire.stat("/", false).getNumChildren() <= children);
        }
    }

    @Test
    void monitoringGetsItsWords() throws IOException {
        String leader = servers[CELL.leader() - 1];
        assertEquals("imok", Wire.word(leader, "ruok"));
        assertEquals("rw", Wire.word(leader, "isro"));
        assertTrue(Wire.word(leader, "mntr").contains("zk_server_state\tleader\n"));
        assertTrue(Wire.word(servers[follower(0) - 1], "srvr").contains("Mode: follower\n"));
        assertTrue(Wire.word(leader, "envi").contains("zookeeper.version=3.9."));
        assertTrue(Wire.word(leader, "mntr").contains("zk_synced_followers\t"));
    }

    @Test
    void theMetricsCountWhatClientsDo() throws IOException, InterruptedException {
        try (LockServiceCell alone =
                        LockServiceCell.builder().replicas(1).zooKeeper(true).start();
                Wire wire = Wire.open(alone.zooKeeperServers()[0], TIMEOUT_MS);
                Wire bad = Wire.open(alone.zooKeeperServers()[0], TIMEOUT_MS)) {
            wire.create("/counted", "", CreateMode.PERSISTENT);
            wire.stat("/counted", true);
            bad.write(new byte[] {-1, -1, -1, -1});
            bad.rest();

            HttpRequest scrape = HttpRequest.newBuilder(URI.create(alone.urls()[0] + "/metrics"))
                    .build();
            String text = HttpClient.newHttpClient()
                    .send(scrape, HttpResponse.BodyHandlers.ofString())
                    .body();
            List<String> counts = text.lines()
                    .filter(line -> line.startsWith("lockservice_zookeeper_") && !line.contains("seconds"))
                    .map(line -> line.replaceAll("lockservice_zookeeper_|\\{.*}", ""))
                    .sorted()
                    .toList();
            assertEquals(
                    List.of(
                            "connections 1.0",
                            "cut_off_total 1.0",
                            "open_requests 0.0",
                            "replies_total 2.0",
                            "watches 1.0"),
                    counts);
        }
    }
}
