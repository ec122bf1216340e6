package io.lockservice.server.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.process.Waiting;
import io.lockservice.server.FreePorts;
import io.lockservice.server.sockets.AcceptedSockets;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.server.sockets.TestPorts;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class BusTransportTest {
    private static final String HOST = "127.0.0.1";

    @Test
    void allPortsButTheBusShareTheSocketsOfClients() throws IOException {
        int bus = FreePorts.take(1).get(0);
        Vertx vertx = Vertx.builder()
                .with(new VertxOptions().setEventLoopPoolSize(1))
                .withTransport(new BusTransport(bus, null, 0, new AcceptedSockets(1)))
                .build();
        try {
            greeter(vertx).listen(bus, HOST).await();
            int dns = greeter(vertx).listen(0, HOST).await().actualPort();
            int http = TestPorts.onLoop(
                            vertx,
                            () -> ClientSockets.listen(() -> greeter(vertx).listen(0, HOST), 1 << 16, null))
                    .actualPort();
            try (Socket only = new Socket(InetAddress.getAllByName(HOST)[0], http)) {
                assertEquals('a', only.getInputStream().read());
                assertFalse(greets(http));
                assertFalse(greets(dns));
                assertTrue(greets(bus));
            }
            Waiting.await("the socket is given back").until(() -> greets(dns));
        } finally {
            vertx.close().await();
        }
    }

    /** Linux reports twice the size that it was given. */
    @Test
    void theSettingSizesTheBufferOfAConnectionToAPeer() {
        BusTransport transport = new BusTransport(1, null, 20_000, AcceptedSockets.OF_PROCESS);
        transport.convert(SocketAddress.inetSocketAddress(1, BusTransport.host("2", HOST)));
        Channel unconnected = transport.channelFactory(false).newChannel();
        int size = unconnected.config().getOption(ChannelOption.SO_SNDBUF);
        unconnected.unsafe().closeForcibly();
        assertTrue(size == 20_000 || size == 40_000, "size " + size);
    }

    private static NetServer greeter(Vertx vertx) {
        return vertx.createNetServer().connectHandler(socket -> socket.write("a"));
    }

    private static boolean greets(int port) throws IOException {
        try (Socket client = new Socket(InetAddress.getAllByName(HOST)[0], port)) {
            return client.getInputStream().read() == 'a';
        }
    }
}
