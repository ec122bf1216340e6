package io.lockservice.zookeeper;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/** ZooKeeper's own server, alone and in this JVM. It never removes a container. */
final class RealZooKeeper implements AutoCloseable {
    /** The longest timeout of a session is twenty ticks. */
    private static final int TICK_MS = 30_000;

    private final ZooKeeperServer server;
    private final ServerCnxnFactory port;

    RealZooKeeper(File data) throws IOException, InterruptedException {
        System.setProperty("zookeeper.forceSync", "no");
        System.setProperty("zookeeper.4lw.commands.whitelist", "*");
        server = new ZooKeeperServer(data, data, TICK_MS);
        port = ServerCnxnFactory.createFactory(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        port.startup(server);
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    @Override
    public void close() {
        port.shutdown();
        server.shutdown();
    }
}
