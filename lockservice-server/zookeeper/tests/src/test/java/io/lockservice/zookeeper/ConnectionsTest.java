package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.testkit.LockServiceCell;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a connection ends, and what the log and the four-letter words say about it. */
@Tag("zookeeper")
class ConnectionsTest {
    /** So long that no keep-alive is due within a test. */
    private static final int TIMEOUT_MS = 600_000;

    private static final LockServiceCell CELL =
            LockServiceCell.builder().zooKeeper(true).start();
    private static final Logger LOG = Logger.getLogger("io.lockservice.server.zookeeper");
    private static final Queue<String> LINES = new ConcurrentLinkedQueue<>();
    private static final Handler READER = new Handler() {
        @Override
        public void publish(LogRecord line) {
            LINES.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private final String[] servers = CELL.zooKeeperServers();

    @BeforeAll
    static void listen() {
        LOG.addHandler(READER);
    }

    @AfterAll
    static void close() {
        LOG.removeHandler(READER);
        CELL.close();
    }

    private static void assertLogged(long session, String text) {
        String who = "(principal anonymous, session 0x" + Long.toHexString(session) + "): ";
        assertTrue(
                LINES.stream().anyMatch(line -> line.contains("client 127.0.0.1:") && line.contains(who + text)),
                LINES::toString);
    }

    @Test
    void aConnectionEndsAtEachReplicaWhenAnOperatorEndsItsSession() throws IOException {
        try (LockServiceClient operator = LockServiceClient.connect(CELL.urls())) {
            for (String server : servers) {
                try (Wire wire = Wire.open(server, TIMEOUT_MS)) {
                    wire.create("/leader", "", CreateMode.EPHEMERAL);
                    String session = LockServiceCell.await(
                                    operator.execute(Operation.get("/v1/nodes/ls/local/zookeeper/leader")))
                            .json()
                            .path("owner")
                            .asText();
                    LockServiceCell.await(operator.execute(Operation.delete("/v1/sessions/" + session)));
                    assertEquals("", wire.rest());
                    // The log has only a few lines for each reason and host.
                    if (server.equals(servers[0])) {
                        assertLogged(wire.session().getSessionId(), "session-ended");
                    }
                }
            }
        }
    }

    @Test
    void aConnectionEndsWhenItsSessionIsClosedAtAnotherReplica() throws IOException {
        try (Wire first = Wire.open(servers[0], TIMEOUT_MS);
                Wire second = Wire.resume(servers[1], first.session())) {
            second.call(OpCode.closeSession, null);
            assertEquals("", first.rest());
        }
    }

    @Test
    void eachOfManyWritesInFlightHasItsOwnZxid() throws IOException {
        try (Wire wire = Wire.open(servers[CELL.leader() % 3], TIMEOUT_MS)) {
            wire.create("/own", "", CreateMode.PERSISTENT);
            for (int i = 0; i < 100; i++) {
                wire.send(OpCode.setData, new SetDataRequest("/own", new byte[0], -1));
            }

            List<Long> later = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                Wire.Frame reply = wire.reply();
                later.add(reply.header().getZxid()
                        - reply.as(new SetDataResponse()).getStat().getMzxid());
            }
            assertEquals(List.of(0L), later.stream().distinct().toList());
        }
    }

    @Test
    void aPingThatOvertakesTheRestoringOfWatchesDoesNotRaiseTheZxid() throws IOException {
        try (Wire wire = Wire.open(servers[0], TIMEOUT_MS)) {
            // One write to the socket, so that the replica has the ping before it answers anything.
            ByteArrayOutputStream both = new ByteArrayOutputStream();
            both.write(Wire.frame(
                    new RequestHeader(-8, OpCode.setWatches), new SetWatches(1, List.of("/"), List.of(), List.of())));
            both.write(Wire.frame(new RequestHeader(-2, OpCode.ping)));
            wire.write(both.toByteArray());
            assertEquals(new ReplyHeader(-2, 0, 0), wire.reply().header());
        }
    }

    @Test
    void aClientFromAnotherCellLearnsThatItsSessionHasExpired() throws IOException {
        try (Wire wire =
                Wire.open(servers[0], new ConnectRequest(0, 7L << 32, TIMEOUT_MS, 0x123, new byte[16], false))) {
            assertEquals(0, wire.session().getTimeOut());
            assertEquals("", wire.rest());
            assertLogged(0x123, "session-unknown");
        }
        assertThrows(
                IOException.class,
                () -> Wire.open(servers[0], new ConnectRequest(0, 7L << 32, TIMEOUT_MS, 0, new byte[16], false))
                        .close());
        assertTrue(
                LINES.stream().anyMatch(line -> line.contains("later-zxid: it has seen the zxid 0x700000000")),
                LINES::toString);
    }

    @Test
    void theLogSaysWhyARequestIsRefused() throws IOException {
        try (Wire wire = Wire.open(servers[0], TIMEOUT_MS)) {
            wire.call(OpCode.reconfig, new ReconfigRequest("", "1", "", -1));
            assertLogged(wire.session().getSessionId(), "unsupported: a cell has no reconfig");
            wire.create("/zookeeper/quota/app", "", CreateMode.PERSISTENT);
            assertLogged(wire.session().getSessionId(), "unsupported: a cell has no quotas");
        }
    }

    @Test
    void theWordsHaveZooKeepersFormAndTrueValues(@TempDir File data) throws IOException, InterruptedException {
        try (RealZooKeeper real = new RealZooKeeper(data);
                LockServiceCell cell = LockServiceCell.builder()
                        .replicas(1)
                        .zooKeeper(true)
                        .setting("zookeeper.minSessionTimeoutMs", 4_000)
                        .start();
                Wire theirs = Wire.open(real.address(), TIMEOUT_MS);
                Wire ours = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS)) {
            String server = cell.zooKeeperServers()[0];
            for (Wire each : List.of(theirs, ours)) {
                each.create("/a", "12345", CreateMode.PERSISTENT);
                each.create("/a/b", "67", CreateMode.EPHEMERAL);
                each.stat("/a", true);
                each.stat("/a/b", true);
                each.call(OpCode.getChildren, new GetChildrenRequest("/a", true));
            }
            for (String word : List.of("srvr", "stat", "cons", "wchs", "ruok", "isro")) {
                assertEquals(form(Wire.word(real.address(), word)), form(Wire.word(server, word)), word);
            }
            for (String word : List.of("mntr", "conf")) {
                List<String> known = keys(Wire.word(real.address(), word));
                assertEquals(
                        List.of(),
                        keys(Wire.word(server, word)).stream()
                                .filter(key -> !known.contains(key) && !key.startsWith("quotas."))
                                .toList());
            }
            assertTrue(
                    Wire.word(server, "srvr")
                            .matches(
                                    "(?s)Zookeeper version: [-.A-Za-z0-9]+, built on \\d\\d/\\d\\d/20\\d\\d \\d\\d:\\d\\d GMT\n.*"));
            assertEquals("1 connections watching 2 paths\nTotal watches:2\n", Wire.word(server, "wchs"));
            assertTrue(
                    Wire.word(server, "mntr")
                            .contains(
                                    "zk_znode_count\t6\nzk_watch_count\t2\nzk_ephemerals_count\t1\nzk_approximate_data_size\t7\n"));
            assertTrue(Wire.word(server, "conf").contains("minSessionTimeout=4000\nmaxSessionTimeout=600000\n"));
            assertTrue(Wire.word(server, "cons")
                    .contains("(queued=0,recved=6,sent=6,sid=0x"
                            + Long.toHexString(ours.session().getSessionId()) + ",lop=GETC,"));
            assertTrue(Wire.word(server, "dump").contains("Use lockctl sessions"));

            ours.call(OpCode.closeSession, null);
            assertEquals("0 connections watching 0 paths\nTotal watches:0\n", Wire.word(server, "wchs"));
            assertTrue(Wire.word(server, "mntr").contains("zk_ephemerals_count\t0\n"));
        }
    }

    /** The lines without their numbers. Clients come in any order, and a connection that has asked before may still be among them. */
    private static List<String> form(String answer) {
        List<String> lines = answer.lines()
                .map(line -> line.replaceAll("version: .*, built on .*|0x\\w+|[0-9][0-9.]*", "#"))
                .toList();
        List<String> form = new ArrayList<>(lines.stream()
                .filter(line -> !line.startsWith(" /") && !line.isEmpty())
                .toList());
        form.addAll(lines.stream()
                .filter(line -> line.startsWith(" /"))
                .distinct()
                .sorted()
                .toList());
        return form;
    }

    private static List<String> keys(String answer) {
        return answer.lines().map(line -> line.replaceFirst("[=\t].*", "")).toList();
    }
}
