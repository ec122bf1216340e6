package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that have to wait for their rate, and clients beside busy HTTP callers. */
@Tag("zookeeper")
class BusyCellTest {
    private static final int TIMEOUT_MS = 120_000;

    private static LockServiceCell withRate(int requests) {
        return LockServiceCell.builder()
                .replicas(1)
                .zooKeeper(true)
                .setting("zookeeper.minSessionTimeoutMs", 2_000)
                .setting("quotas.principalRequests", requests)
                .start();
    }

    private static void sendWrites(Wire wire, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            wire.send(OpCode.setData, new SetDataRequest("/", new byte[0], -1));
        }
    }

    @Test
    void aWriteThatWaitsForItsRateDoesNotHoldBackTheRepliesBeforeIt() throws IOException {
        try (LockServiceCell cell = withRate(10);
                Wire writer = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS);
                Wire reader = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS)) {
            sendWrites(writer, 200);
            writer.reply();
            assertTrue(reader.stat("/", false).getVersion() < 200);
        }
    }

    @Test
    void repliesDoNotKeepTheSessionOfASilentClient() throws IOException {
        try (LockServiceCell cell = withRate(10);
                Wire silent = Wire.open(cell.zooKeeperServers()[0], 2_000)) {
            sendWrites(silent, 200);
            for (int replies = 1; silent.replyOrEnd(); replies++) {
                assertTrue(replies < 200, "the session has lived for ten timeouts");
            }
        }
    }

    @Test
    void anIdleClientKeepsItsWatchWhileTheCellDropsTheEventsOfOtherNames() throws IOException {
        try (LockServiceCell cell =
                        LockServiceCell.builder().replicas(1).zooKeeper(true).start();
                LockServiceClient http = LockServiceClient.connect(cell.urls());
                Wire idle = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS)) {
            idle.create("/watched", "", CreateMode.PERSISTENT);
            idle.stat("/watched", true);
            List<JsonObject> writes = IntStream.range(0, 128)
                    .mapToObj(i -> JsonObject.of("op", "write", "name", "/ls/local/other" + i, "content", ""))
                    .toList();
            for (int events = 0; events < 120_000; events += writes.size()) {
                LockServiceCell.await(http.execute(Operation.post("/v1/txn").json(JsonObject.of("then", writes))));
            }

            idle.call(OpCode.setData, new SetDataRequest("/watched", new byte[0], -1));
            assertEquals(List.of("NodeDataChanged /watched"), idle.takeNotifications());
        }
    }
}
