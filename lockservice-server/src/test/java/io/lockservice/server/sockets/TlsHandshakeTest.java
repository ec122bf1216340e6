package io.lockservice.server.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.tls.ReplicaTls;
import io.lockservice.server.tls.TestAuthority;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("long")
final class TlsHandshakeTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    /** The first byte of a handshake. */
    private static final int HELLO = 22;

    private final Vertx vertx = TestPorts.vertx(1);
    private final TestAuthority authority = new TestAuthority("authority");
    private final Semaphore begun = new Semaphore(0);
    private final CompletableFuture<Boolean> pauseIsOver = new CompletableFuture<>();

    @AfterEach
    void close() {
        pauseIsOver.complete(true);
        vertx.close().await();
    }

    @Test
    void noHandshakeBeginsForAClientThatHasLeftDuringAPause(@TempDir Path directory) throws Exception {
        int port = listen(directory);
        try (Socket first = new Socket(HOST, port)) {
            first.getOutputStream().write(HELLO);
            begun.acquire();
        }
        for (int i = 0; i < 20; i++) {
            try (Socket impatient = new Socket(HOST, port)) {
                impatient.getOutputStream().write(HELLO);
            }
        }
        pauseIsOver.complete(true);

        try (Socket patient = authority.trustedBy(null).getSocketFactory().createSocket(HOST, port)) {
            assertEquals('a', patient.getInputStream().read());
        }
        assertEquals(1, begun.availablePermits());
    }

    /** The first handshake pauses the socket loop. */
    private int listen(Path directory) throws IOException {
        ReplicaTls keys = ReplicaTls.open(authority.replicas(directory, true, 1), 1);
        Supplier<SslContext> counted = () -> {
            begun.release();
            pauseIsOver.join();
            return keys.forClients();
        };
        PortTls tls = new PortTls(counted, "", 100, true, (address, why) -> {});
        NetServer server = vertx.createNetServer().connectHandler(socket -> socket.write("a"));
        return TestPorts.onLoop(
                        vertx, () -> ClientSockets.listen(() -> server.listen(0, HOST.getHostAddress()), 4_096, tls))
                .actualPort();
    }
}
