package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** As many clients as a replica serves, 10,000, that begin a request and do not go on. */
final class IdleConnectionsTest {
    private static final int CONNECTIONS = 9_900;
    private static final int OTHER_FILES = 200;

    /** Fewer than the server's 32 spare connections. More could overtake a request's connection on another socket loop, and evict it. */
    private static final int BATCH = 15;

    private static final int MAX_BYTES_EACH = 16 << 10;
    private static final byte[] BEGINNING = "GET /v1/cell HTTP/1.1\r\nHost:".getBytes(StandardCharsets.US_ASCII);

    @Test
    @Tag("slow")
    void theyCostLittleMemoryAndKeepNobodyOut() throws IOException {
        List<SocketChannel> idle = new ArrayList<>();
        try (HttpApiFixture server = new HttpApiFixture()) {
            assertServed(server);
            long before = usedBytes();
            int count = mostConnections();
            while (idle.size() < count) {
                idle.add(begin(server.port()));
                if (idle.size() % BATCH == 0) {
                    // This also empties the system's queue of connections that the server has not accepted yet.
                    assertServed(server);
                }
            }
            assertServed(server);
            long each = (usedBytes() - before) / count;
            assertTrue(each < MAX_BYTES_EACH, () -> each + " bytes for each of " + count);
        } finally {
            for (SocketChannel client : idle) {
                client.close();
            }
        }
    }

    private static void assertServed(HttpApiFixture server) {
        assertEquals(200, server.get("/v1/whoami").status());
    }

    private static SocketChannel begin(int port) throws IOException {
        SocketChannel client = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        // Otherwise the system would keep the port for a minute after the test.
        client.setOption(StandardSocketOptions.SO_LINGER, 0);
        client.write(ByteBuffer.wrap(BEGINNING));
        return client;
    }

    /** Both ends of a connection are files of this process. */
    private static int mostConnections() {
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long free = system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount() - OTHER_FILES;
        return (int) Math.min(CONNECTIONS, free / 2);
    }

    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
