package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.api.PercentText;
import io.lockservice.process.CellProcesses;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.RequestHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What ZooKeeper accepts by default, a cell with default settings and a small heap accepts too. */
@Tag("zookeeper")
class DefaultSizesTest {
    private static final int TIMEOUT_MS = 600_000;
    private static final String ROOT = "/ls/local/zookeeper";
    private static final int PING_XID = -2;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static CellProcesses server;

    @BeforeAll
    static void start() throws IOException {
        server = CellProcesses.single(
                directory, "journal: {segmentBytes: 16777216}", "-Xmx256m", "-XX:+ExitOnOutOfMemoryError");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Wire open() throws IOException {
        return Wire.open(server.zooKeeper(1), TIMEOUT_MS);
    }

    private static Op create(String path, byte[] data, CreateMode mode) {
        return Op.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static List<OpResult> multi(Wire wire, int op, List<Op> parts) throws IOException {
        List<OpResult> results = wire.call(op, new MultiOperationRecord(parts))
                .as(new MultiResponse())
                .getResultList();
        assertTrue(results.stream().noneMatch(OpResult.ErrorResult.class::isInstance));
        return results;
    }

    private static byte[] http(String method, String target, byte[] body) throws IOException, InterruptedException {
        HttpResponse<byte[]> reply = HTTP.send(
                HttpRequest.newBuilder(server.uri(1, target))
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                        .build(),
                HttpResponse.BodyHandlers.ofByteArray());
        assertEquals(200, reply.statusCode());
        return reply.body();
    }

    private static JsonNode json(String target) throws IOException, InterruptedException {
        return new ObjectMapper().readTree(http("GET", target, new byte[0]));
    }

    @Test
    void aLongNameIsWatchedAndListedByBothPorts() throws IOException, InterruptedException {
        String start = "/long/" + "%é".repeat(5_400);
        try (Wire wire = open()) {
            wire.create("/long", "", CreateMode.PERSISTENT);
            wire.call(OpCode.addWatch, new AddWatchRequest("/long", ZooDefs.AddWatchModes.persistentRecursive));
            wire.create(start + "a", "1", CreateMode.EPHEMERAL);
            wire.create(start, "2", CreateMode.PERSISTENT_SEQUENTIAL);

            http("PUT", "/v1/files" + ROOT + PercentText.encode(start) + "a?parents=true", new byte[] {3});
            String list = "/v1/nodes" + ROOT + "/long?children=true&limit=1";
            JsonNode second = json(list + "&after=" + json(list).path("next").asText());

            assertTrue(second.at("/children/0/name").asText().endsWith(start + "a"));
            assertEquals(1, wire.stat(start + "a", false).getVersion());
            assertEquals(
                    List.of(
                            "NodeCreated " + start + "a",
                            "NodeCreated " + start + "0000000001",
                            "NodeDataChanged " + start + "a"),
                    wire.takeNotifications());
        }
    }

    @Test
    void aPathBeyondTheLimitsIsRefusedAndTheLogSaysWhy() throws IOException {
        try (Wire wire = open()) {
            assertEquals(
                    Code.BADARGUMENTS,
                    wire.create("/" + "x".repeat(16_384), "", CreateMode.PERSISTENT)
                            .code());
        }
        assertTrue(server.log(1).contains("a path has at most 16384 bytes and 1024 components"), server.log(1));
    }

    @Test
    void multisMakeAndDeleteADeepTree() throws IOException {
        List<String> paths = new ArrayList<>(IntStream.range(0, 1_000)
                .mapToObj(level -> "/t" + "/d".repeat(level))
                .toList());
        String deepest = paths.get(paths.size() - 1);
        try (Wire wire = open()) {
            wire.call(OpCode.addWatch, new AddWatchRequest(paths.get(998), ZooDefs.AddWatchModes.persistentRecursive));
            for (List<String> half : List.of(paths.subList(0, 700), paths.subList(700, 1_000))) {
                multi(
                        wire,
                        OpCode.multi,
                        half.stream()
                                .map(path -> create(path, new byte[0], CreateMode.PERSISTENT))
                                .toList());
            }
            assertEquals(List.of("NodeCreated " + paths.get(998), "NodeCreated " + deepest), wire.takeNotifications());
            assertEquals(
                    999,
                    wire.call(OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest("/t"))
                            .as(new GetAllChildrenNumberResponse())
                            .getTotalNumber());

            Collections.reverse(paths);
            multi(
                    wire,
                    OpCode.multi,
                    paths.stream().map(path -> Op.delete(path, -1)).toList());
        }
    }

    @Test
    void aZnodeTakesAlmostAMebibyteByBothPorts() throws IOException, InterruptedException {
        byte[] data = new byte[(1 << 20) - 100];
        new Random(1).nextBytes(data);
        try (Wire wire = open()) {
            multi(wire, OpCode.multi, List.of(create("/large", data, CreateMode.PERSISTENT)));
            assertArrayEquals(data, http("GET", "/v1/files" + ROOT + "/large", new byte[0]));

            data[0]++;
            http("PUT", "/v1/files" + ROOT + "/large", data);

            assertArrayEquals(
                    data,
                    wire.call(OpCode.getData, new GetDataRequest("/large", false))
                            .as(new GetDataResponse())
                            .getData());
        }
    }

    @Test
    void anAclHasHundredsOfEntries() throws IOException {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        IntStream.range(0, 200)
                .forEach(i -> acl.add(
                        new ACL(ZooDefs.Perms.ALL, new Id("sasl", "hdfs/node" + i + ".example.com@EXAMPLE.COM"))));
        try (Wire wire = open()) {
            assertEquals(
                    Code.OK,
                    wire.call(OpCode.create, new CreateRequest("/acl", null, acl, 0))
                            .code());
            assertEquals(
                    acl,
                    wire.call(OpCode.getACL, new GetACLRequest("/acl"))
                            .as(new GetACLResponse())
                            .getAcl());
        }
    }

    /** Each event has the ACL of its znode, so those of this one command exceed what the cell keeps. */
    @Test
    void aSessionWithLongAclsEndsAndOtherClientsHearOfEachZnode() throws IOException {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        acl.add(new ACL(ZooDefs.Perms.READ, new Id("sasl", "n".repeat(30_000))));
        List<String> paths =
                IntStream.range(100, 250).mapToObj(i -> "/held/" + i).toList();
        try (Wire owner = open();
                Wire watcher = open()) {
            owner.create("/held", "", CreateMode.PERSISTENT);
            for (String path : paths) {
                multi(owner, OpCode.multi, List.of(Op.create(path, null, acl, CreateMode.EPHEMERAL)));
            }
            watcher.call(OpCode.addWatch, new AddWatchRequest("/held", ZooDefs.AddWatchModes.persistentRecursive));

            assertEquals(Code.OK, owner.call(OpCode.closeSession, null).code());

            assertEquals(0, watcher.stat("/held", false).getNumChildren());
            assertEquals(
                    paths.stream().map(path -> "NodeDeleted " + path).toList(),
                    watcher.takeNotifications().stream().sorted().toList());
        }
    }

    /** The list is more than twice the replica's memory for replies. */
    @Test
    void aListOfMoreThanEightMebibytesArrivesWholeAndInOrder() throws IOException {
        List<String> names = IntStream.range(1_000, 1_900)
                .mapToObj(i -> i + "é".repeat(5_000))
                .toList();
        List<String> paths = names.stream().map(name -> "/queue/" + name).toList();
        try (Wire wire = open()) {
            wire.create("/queue", "", CreateMode.PERSISTENT);
            for (int first = 0; first < paths.size(); first += 100) {
                List<String> some = paths.subList(first, first + 100);
                multi(
                        wire,
                        OpCode.multi,
                        some.stream()
                                .map(path -> create(path, new byte[0], CreateMode.EPHEMERAL))
                                .toList());
            }

            wire.send(OpCode.getChildren2, new GetChildren2Request("/queue", true));
            wire.send(OpCode.getEphemerals, new GetEphemeralsRequest("/queue"));
            GetChildren2Response list = wire.reply().as(new GetChildren2Response());
            assertEquals(names.size(), list.getStat().getNumChildren());
            assertTrue(names.equals(list.getChildren()));
            // A ping during a long reply gets its own before or after it, and does not end the connection.
            wire.write(Wire.frame(new RequestHeader(PING_XID, OpCode.ping)));
            Wire.Frame one = wire.reply();
            Wire.Frame other = wire.reply();
            Wire.Frame ephemerals = one.header().getXid() == PING_XID ? other : one;
            assertTrue(paths.equals(ephemerals.as(new GetEphemeralsResponse()).getEphemerals()));

            List<OpResult> parts = multi(
                    wire,
                    OpCode.multiRead,
                    List.of(Op.getChildren("/queue"), Op.getData("/queue"), Op.getChildren("/queue")));
            assertTrue(names.equals(((OpResult.GetChildrenResult) parts.get(0)).getChildren()));
            assertTrue(names.equals(((OpResult.GetChildrenResult) parts.get(2)).getChildren()));
        }
    }
}
