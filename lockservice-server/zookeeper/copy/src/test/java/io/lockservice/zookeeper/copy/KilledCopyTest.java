package io.lockservice.zookeeper.copy;

import static io.lockservice.zookeeper.copy.Clients.AS_OWNER;
import static io.lockservice.zookeeper.copy.Clients.OWNER;
import static io.lockservice.zookeeper.copy.Clients.connect;
import static io.lockservice.zookeeper.copy.Clients.copy;
import static io.lockservice.zookeeper.copy.Clients.describe;
import static io.lockservice.zookeeper.copy.Clients.only;
import static io.lockservice.zookeeper.copy.Clients.put;
import static io.lockservice.zookeeper.copy.Clients.putMany;
import static io.lockservice.zookeeper.copy.Clients.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("zookeeper")
class KilledCopyTest {
    @Test
    void aCopyThatIsKilledLeavesNothingOpenAndTheNextOneGoesOn(@TempDir Path directory) throws Exception {
        CountDownLatch halfway = new CountDownLatch(1);
        CountDownLatch killed = new CountDownLatch(1);
        try (ZooKeeperProcess source = ZooKeeperProcess.current(directory, "");
                LockServiceCell cell =
                        LockServiceCell.builder().replicas(1).zooKeeper(true).start();
                Relay target = new Relay(cell.zooKeeperServers()[0], (type, request) -> {
                    if (request.contains("/app/deep/n") && request.contains("secret")) {
                        halfway.countDown();
                        killed.await();
                        return false;
                    }
                    return true;
                })) {
            String inCell = cell.zooKeeperServers()[0];
            ZooKeeper old = connect(source.address(), OWNER);
            ZooKeeper owner = connect(inCell, OWNER);
            ZooKeeper stranger = connect(inCell);
            try {
                put(old, "/app");
                putMany(old, "/app/n", 200, only(OWNER));
                put(old, "/app/deep", "secret", only(OWNER));
                putMany(old, "/app/deep/n", 200, only(OWNER));
                write(old, "/app/deep", "secret", 5);

                List<String> command = Programs.java(Main.class);
                command.addAll(List.of(source.address(), target.address(), "/app"));
                ProcessBuilder program = new ProcessBuilder(command);
                program.environment().putAll(AS_OWNER);
                Process copy = Programs.start(program, directory.resolve("copy.log"));
                try {
                    assertTrue(halfway.await(2, TimeUnit.MINUTES));
                } finally {
                    Programs.kill(copy);
                    killed.countDown();
                }

                List<String> copied = stranger.getChildren("/app", false);
                assertEquals(201, copied.size());
                for (String name : copied) {
                    assertThrows(
                            KeeperException.NoAuthException.class, () -> stranger.getData("/app/" + name, false, null));
                }
                copy("--final", source.address(), inCell, "/app").is(0);
                assertEquals(describe(old, "/app"), describe(owner, "/app"));
            } finally {
                for (ZooKeeper each : List.of(old, owner, stranger)) {
                    each.close();
                }
            }
        }
    }
}
