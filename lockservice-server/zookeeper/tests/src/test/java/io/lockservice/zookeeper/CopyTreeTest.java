package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.zookeeper.copy.CopyTree;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyTreeTest {
    @Test
    void aTreeGoesToACellAndBackWithItsCounts(@TempDir File first, @TempDir File second)
            throws IOException, InterruptedException, KeeperException {
        try (RealZooKeeper source = new RealZooKeeper(first);
                RealZooKeeper back = new RealZooKeeper(second);
                LockServiceCell cell =
                        LockServiceCell.builder().replicas(1).zooKeeper(true).start();
                Wire wire = Wire.open(source.address(), 60_000)) {
            wire.create("/app", "", CreateMode.PERSISTENT);
            for (int i = 0; i < 250; i++) {
                wire.call(OpCode.setData, new SetDataRequest("/app", new byte[] {(byte) i}, -1));
                wire.create("/app/lock-", "", CreateMode.EPHEMERAL_SEQUENTIAL);
            }
            wire.call(OpCode.create, new CreateRequest("/app/fixed é", null, Ids.READ_ACL_UNSAFE, 0));
            String inCell = cell.zooKeeperServers()[0];

            assertEquals(2, CopyTree.copy(source.address(), inCell, "/"));
            assertEquals(2, CopyTree.copy(inCell, back.address(), "/app"));
            assertThrows(
                    KeeperException.NodeExistsException.class, () -> CopyTree.copy(source.address(), inCell, "/app"));

            for (String server : List.of(inCell, back.address())) {
                try (Listening copy = new Listening(new String[] {server})) {
                    Stat stat = new Stat();
                    assertArrayEquals(new byte[] {(byte) 249}, copy.client().getData("/app", false, stat));
                    assertEquals(250, stat.getVersion());
                    assertNull(copy.client().getData("/app/fixed é", false, null));
                    assertEquals(Ids.READ_ACL_UNSAFE, copy.client().getACL("/app/fixed é", stat));
                    assertEquals(
                            "/app/n0000000251",
                            copy.client()
                                    .create("/app/n", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
                }
            }
        }
    }
}
