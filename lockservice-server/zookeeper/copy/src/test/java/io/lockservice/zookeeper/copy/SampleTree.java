package io.lockservice.zookeeper.copy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * Makes a tree to measure the copy with: {@code /sample} with 100 bytes in each znode, and 1,000 znodes in each directory. If the tree
 * exists, this writes to one znode in a hundred. The arguments are a connect string and the number of znodes.
 */
public final class SampleTree {
    private SampleTree() {}

    public static void main(String[] arguments) throws IOException, InterruptedException, KeeperException {
        ZooKeeper client = new ZooKeeper(arguments[0], 30_000, event -> {});
        boolean isNew = client.exists("/sample", false) == null;
        if (isNew) {
            client.create("/sample", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        for (int directory = 0; directory < Integer.parseInt(arguments[1]) / 1_000; directory++) {
            List<Op> all = new ArrayList<>();
            for (int i = 0; i < 1_000; i += isNew ? 1 : 100) {
                String path = "/sample/directory-" + directory + (i == 0 ? "" : "/znode-" + i);
                byte[] data = Arrays.copyOf((isNew + path).getBytes(StandardCharsets.UTF_8), 100);
                all.add(
                        isNew
                                ? Op.create(path, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)
                                : Op.setData(path, data, -1));
            }
            client.multi(all);
        }
        client.close();
    }
}
