package io.lockservice.server.sockets;

import static io.lockservice.server.sockets.TestPorts.onLoop;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.check.InvariantViolation;
import io.lockservice.process.Waiting;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class PortEndTest {
    private static final String HOST = InetAddress.getLoopbackAddress().getHostAddress();

    private final Vertx vertx = TestPorts.vertx();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 65_536})
    void aClientThatEndsItsDirectionGetsItsWholeReply(int pieceBytes) throws IOException {
        try (Socket client = connect(socket -> socket.handler(request -> {
            for (int i = 0; i < 10; i++) {
                socket.write(Buffer.buffer(new byte[pieceBytes]));
            }
        }))) {
            client.getOutputStream().write(7);
            client.shutdownOutput();
            assertEquals(10 * pieceBytes, client.getInputStream().readAllBytes().length);
        }
    }

    @Test
    void aClientThatIsCutOffFreesItsReplyWhileTheReplicaIsStillBusy() throws IOException {
        ByteBuf reply = Unpooled.wrappedBuffer(new byte[1 << 20]);
        CompletableFuture<Boolean> stepEnds = new CompletableFuture<>();
        try (Socket client = connect(socket -> socket.handler(request -> {
            ChannelHandlerContext port =
                    ((ConnectionBase) socket).channel().pipeline().firstContext();
            var _ = port.writeAndFlush(reply);
            var _ = port.close();
            stepEnds.join();
        }))) {
            client.getOutputStream().write(7);
            Waiting.until("the reply is released", () -> reply.refCnt() == 0);
        } finally {
            stepEnds.complete(true);
        }
    }

    @Test
    void theBoundaryRefusesTheWrongThreadInBothDirections() throws Exception {
        CompletableFuture<ConnectionBase> accepted = new CompletableFuture<>();
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        try (Socket client = connect(socket ->
                accepted.complete((ConnectionBase) socket.handler(bytes -> reader.complete(Thread.currentThread()))))) {
            client.getOutputStream().write(7);
            assertEquals(
                    reader.get(),
                    onLoop(vertx, () -> ClientSockets.awaitTurn(vertx).map(read -> Thread.currentThread())));

            PortEnd end = (PortEnd) accepted.get().channel();
            assertThrows(InvariantViolation.class, () -> end.config().setAutoRead(false));
            assertThrows(
                    InvariantViolation.class,
                    () -> onLoop(vertx, () -> {
                        end.receive(Unpooled.EMPTY_BUFFER);
                        return Future.succeededFuture();
                    }));
        }
    }

    private Socket connect(Handler<NetSocket> handler) throws IOException {
        NetServer server = vertx.createNetServer().connectHandler(handler);
        onLoop(vertx, () -> ClientSockets.listen(() -> server.listen(0, HOST), 1 << 16, null));
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.actualPort());
        client.setSoTimeout(50_000);
        return client;
    }
}
