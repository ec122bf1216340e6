package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.settings.MemoryBudget;
import java.io.IOException;
import java.net.SocketException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that are broken or many must not harm a replica, or its other ports. */
@Tag("zookeeper")
class BadClientsTest {
    private static final int TIMEOUT_MS = 600_000;
    private static final int IDLE_SESSIONS = 10_000;

    @TempDir
    Path directory;

    private CellProcesses start(int heapMib, String settings) throws IOException {
        return CellProcesses.single(
                directory,
                settings + "journal: {segmentBytes: 16777216}",
                "-Xmx" + heapMib + "m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError");
    }

    private static void assertUnharmed(CellProcesses server) throws IOException, InterruptedException {
        HttpRequest write = HttpRequest.newBuilder(server.uri(1, "/v1/files/ls/local/alive"))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> reply = HttpClient.newHttpClient().send(write, HttpResponse.BodyHandlers.ofString());
        assertEquals(201, reply.statusCode(), reply::body);
        try (Wire wire = Wire.open(server.zooKeeper(1), TIMEOUT_MS)) {
            assertEquals(
                    Code.OK, wire.create("/alive", "", CreateMode.PERSISTENT).code());
        }
        assertFalse(server.log(1).contains("\tat "), server.log(1));
    }

    @Test
    void framesThatAreCutOrMalformedGetAReplyOrEndTheConnection() throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(1);
        RandomRequests requests = new RandomRequests(1);
        try (CellProcesses server = start(256, "")) {
            for (int i = 0; i < 3_000; i++) {
                RandomRequests.Drawn drawn = requests.next();
                if (drawn.request() instanceof SetACLRequest acl
                        && acl.getPath().equals("/")) {
                    // The check at the end needs the permission to create a znode there.
                    continue;
                }
                boolean isFirst = i % 10 == 0;
                byte[] frame = isFirst
                        ? Wire.frame(new ConnectRequest(0, 0, 1_000, 0, new byte[16], false))
                        : Wire.frame(
                                new RequestHeader(1, random.nextInt(10) == 0 ? random.nextInt(-12, 110) : drawn.op()),
                                drawn.request());
                try (Wire wire = isFirst ? new Wire(server.zooKeeper(1)) : Wire.open(server.zooKeeper(1), 5_000)) {
                    wire.write(damaged(frame, random));
                    if (!isFirst) {
                        wire.replyOrEnd();
                    }
                }
            }
            assertUnharmed(server);
        }
    }

    /** The length at its start is right, so the server has no reason to wait. */
    private static byte[] damaged(byte[] frame, SplittableRandom random) {
        ByteBuffer bytes = ByteBuffer.wrap(
                random.nextInt(3) == 0 ? Arrays.copyOf(frame, random.nextInt(Integer.BYTES, frame.length)) : frame);
        for (int left = random.nextInt(3); left > 0 && bytes.limit() > 16; left--) {
            int[] numbers = {Integer.MAX_VALUE, Integer.MIN_VALUE, -1, -2, 0, 1 << 24, random.nextInt()};
            bytes.putInt(random.nextInt(12, bytes.limit() - 3), numbers[random.nextInt(numbers.length)]);
        }
        return bytes.putInt(0, bytes.limit() - Integer.BYTES).array();
    }

    @Test
    void framesThatAreTooLongAreRefusedByTheirFirstBytes() throws IOException, InterruptedException {
        try (CellProcesses server = start(256, "")) {
            for (int length : new int[] {Integer.MAX_VALUE, Integer.MIN_VALUE, -1, 2 << 20}) {
                try (Wire first = new Wire(server.zooKeeper(1));
                        Wire later = Wire.open(server.zooKeeper(1), TIMEOUT_MS)) {
                    for (Wire each : List.of(first, later)) {
                        each.write(ByteBuffer.allocate(Integer.BYTES)
                                .putInt(length)
                                .array());
                        assertEquals("", each.rest());
                    }
                }
            }
            assertUnharmed(server);
        }
    }

    @Test
    void clientsThatNeitherFinishTheirRequestsNorReadTheirRepliesFillNoHeap() throws IOException, InterruptedException {
        List<Wire> wires = new ArrayList<>();
        try (CellProcesses server = start(256, "");
                Wire first = Wire.open(server.zooKeeper(1), TIMEOUT_MS)) {
            first.create("/large", "x".repeat(250_000), CreateMode.PERSISTENT);
            byte[] unfinished = ByteBuffer.allocate(1_000_000).putInt(1 << 20).array();
            int cutOff = 0;
            for (int i = 0; i < 600; i++) {
                Wire wire = Wire.open(server.zooKeeper(1), TIMEOUT_MS);
                wires.add(wire);
                try {
                    for (int reads = i % 2 * 100; reads > 0; reads--) {
                        wire.send(OpCode.getData, new GetDataRequest("/large", false));
                    }
                    wire.write(i % 2 == 0 ? unfinished : new byte[0]);
                } catch (SocketException refused) {
                    cutOff++;
                }
            }
            assertTrue(cutOff < wires.size());
            assertUnharmed(server);
        } finally {
            for (Wire each : wires) {
                each.close();
            }
        }
    }

    @Test
    void tenThousandIdleSessionsWithAWatchEachTakeNoMoreThanTheirConnectionsMay()
            throws IOException, InterruptedException {
        List<Wire> wires = new ArrayList<>();
        try (CellProcesses server = start(768, "http: {maxConnections: 12000}\n")) {
            long before = Programs.liveBytes(server.process(1));
            while (wires.size() < IDLE_SESSIONS) {
                Wire wire = Wire.open(server.zooKeeper(1), TIMEOUT_MS);
                wires.add(wire);
                assertEquals(
                        Code.NONODE,
                        wire.call(OpCode.exists, new ExistsRequest("/alive", true))
                                .code());
            }
            long each = (Programs.liveBytes(server.process(1)) - before) / IDLE_SESSIONS;
            assertTrue(each < MemoryBudget.CONNECTION_BYTES, each + " bytes for each session");
            assertUnharmed(server);
            for (Wire wire : wires) {
                wire.call(OpCode.ping, null);
                assertEquals(List.of("NodeCreated /alive"), wire.takeNotifications());
            }
        } finally {
            for (Wire each : wires) {
                each.close();
            }
        }
    }
}
