package io.lockservice.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lists and notifications that take a replica several turns of its event loop. */
@Tag("zookeeper")
class LargeDirectoryTest {
    private static final int TIMEOUT_MS = 120_000;
    private static final int IN_A_MULTI = 1_000;

    private static LockServiceCell cell() {
        return LockServiceCell.builder().replicas(1).zooKeeper(true).start();
    }

    private static Op create(String path) {
        return Op.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private static void fill(Wire wire, int children) throws IOException {
        for (int first = 0; first < children; first += IN_A_MULTI) {
            List<Op> some = IntStream.range(first, first + IN_A_MULTI)
                    .mapToObj(i -> create("/d/n" + i))
                    .toList();
            wire.call(OpCode.multi, new MultiOperationRecord(some));
        }
    }

    @Test
    void aLongListIsThatOfOneMomentWhileTheChildrenChange() throws IOException {
        int children = 30_000;
        int moves = 250;
        try (LockServiceCell cell = cell();
                Wire writer = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS);
                Wire reader = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS)) {
            writer.create("/d", "", CreateMode.PERSISTENT);
            fill(writer, children);
            writer.create("/d/a0", "", CreateMode.PERSISTENT);

            for (int move = 0; move < moves; ) {
                reader.send(OpCode.getChildren2, new GetChildren2Request("/d", false));
                // One child moves between the two ends of the list.
                for (int end = move + 25; move < end; move++) {
                    List<Op> both = List.of(Op.delete("/d/" + mover(move), -1), create("/d/" + mover(move + 1)));
                    writer.call(OpCode.multi, new MultiOperationRecord(both));
                }
                GetChildren2Response list = reader.reply().as(new GetChildren2Response());

                int moved = (list.getStat().getCversion() - children - 1) / 2;
                assertEquals(children + 1, list.getChildren().size());
                assertEquals(
                        List.of(mover(moved)),
                        list.getChildren().stream()
                                .filter(name -> !name.startsWith("n"))
                                .toList());
            }
        }
    }

    private static String mover(int move) {
        return (move % 2 == 0 ? "a" : "z") + move;
    }

    @Test
    void eachOfManyWatchersHearsOfAllChangesBeforeItSeesThem() throws IOException {
        List<Wire> watchers = new ArrayList<>();
        try (LockServiceCell cell = cell();
                Wire writer = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS)) {
            writer.create("/d", "", CreateMode.PERSISTENT);
            while (watchers.size() < 100) {
                Wire watcher = Wire.open(cell.zooKeeperServers()[0], TIMEOUT_MS);
                watchers.add(watcher);
                watcher.call(OpCode.addWatch, new AddWatchRequest("/d", ZooDefs.AddWatchModes.persistentRecursive));
            }

            writer.send(
                    OpCode.multi,
                    new MultiOperationRecord(IntStream.range(0, IN_A_MULTI)
                            .mapToObj(i -> create("/d/n" + i))
                            .toList()));

            List<String> all = IntStream.range(0, IN_A_MULTI)
                    .mapToObj(i -> "NodeCreated /d/n" + i)
                    .toList();
            for (Wire watcher : watchers) {
                while (watcher.stat("/d", false).getNumChildren() == 0) {
                    assertTrue(watcher.takeNotifications().isEmpty());
                }
                assertEquals(all, watcher.takeNotifications());
            }
        } finally {
            for (Wire each : watchers) {
                each.close();
            }
        }
    }
}
