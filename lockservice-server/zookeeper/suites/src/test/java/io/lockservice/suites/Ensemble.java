package io.lockservice.suites;

import static io.lockservice.client.testkit.LockServiceCell.await;

import io.lockservice.client.testkit.LockServiceCell;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A cell in the place of the ZooKeeper servers that a test starts. Tests choose the ports of their servers and the test kit chooses those
 * of its replicas, so a relay copies the bytes between the two.
 */
final class Ensemble implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";

    private final Vertx vertx;
    private final NetClient client;
    private final LockServiceCell cell;
    private final Map<Integer, NetServer> relays = new HashMap<>();

    /** {@code emptyKeepMs} is the time after which the cell deletes an empty container. The last two texts may be empty. */
    Ensemble(Vertx vertx, int replicas, long emptyKeepMs, String jaasFile, String superuser) {
        this.vertx = vertx;
        cell = LockServiceCell.builder()
                .replicas(replicas)
                .zooKeeper(true)
                .zooKeeperLogins(
                        jaasFile.isEmpty() ? null : Path.of(jaasFile),
                        superuser.isEmpty() ? new String[0] : new String[] {superuser})
                .setting("files.emptyKeepMs", emptyKeepMs)
                .setting("calls.maxParts", 20_000)
                .start();
        client = vertx.createNetClient();
    }

    /** Starts a replica unless it runs, and offers it at {@code port}, or at any port if that is 0. Returns the port. */
    int start(int replica, int port) {
        if (!cell.running().contains(replica)) {
            cell.restart(replica);
        }
        if (cell.replicas().size() == 1) {
            // A single ZooKeeper serves as soon as it has started.
            cell.awaitReady();
        }
        String address = cell.zooKeeperServers()[replica - 1];
        int target = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        NetServer relay = await(vertx.createNetServer()
                .connectHandler(socket -> relay(socket, target))
                .listen(port, LOOPBACK));
        relays.put(replica, relay);
        return relay.actualPort();
    }

    private void relay(NetSocket near, int target) {
        near.pause();
        near.exceptionHandler(broken -> near.close());
        client.connect(target, LOOPBACK).onFailure(refused -> near.close()).onSuccess(far -> {
            near.pipeTo(far);
            far.pipeTo(near);
        });
    }

    /** Kills a replica, which keeps its data. */
    void kill(int replica) {
        NetServer relay = relays.remove(replica);
        if (relay != null) {
            await(relay.close());
        }
        cell.kill(replica);
    }

    @Override
    public void close() {
        cell.replicas().forEach(this::kill);
        await(client.close());
        cell.close();
    }
}
