package io.lockservice.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Free ports of the loopback address. Each JVM takes its ports from a block that no other JVM with tests uses, because
 * some time passes until a replica opens its port. The blocks are below the range that the system uses for outgoing
 * connections.
 */
public final class FreePorts {
    private static final int FIRST_PORT = 10_000;
    private static final int BLOCKS = 20;
    private static final int BLOCK = 1_000;

    /** Marks the block as taken for as long as the JVM runs. */
    private static final ServerSocket MARK = ownBlock();

    /** Ports are taken in turn, so that no other test gets the port of a replica that is stopped for a while. */
    private static final AtomicInteger TURN = new AtomicInteger();

    private FreePorts() {}

    /** Returns {@code count} different ports. */
    public static List<Integer> take(int count) {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                int port = MARK.getLocalPort() + 1 + TURN.getAndIncrement() % (BLOCK - 1);
                try {
                    // DNS needs the same port for UDP.
                    new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
                    sockets.add(open(port));
                } catch (BindException taken) {
                    // The next one may be free.
                }
            }
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return sockets.stream().map(ServerSocket::getLocalPort).toList();
    }

    private static ServerSocket ownBlock() {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            try {
                return open(FIRST_PORT + (start + i) % BLOCKS * BLOCK);
            } catch (IOException taken) {
                // Another JVM uses this block.
            }
        }
        throw new IllegalStateException("all " + BLOCKS + " blocks of ports are in use by other tests");
    }

    private static ServerSocket open(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
