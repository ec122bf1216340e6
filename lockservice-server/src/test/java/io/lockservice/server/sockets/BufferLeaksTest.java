package io.lockservice.server.sockets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockservice.junit.LeakCheck;
import io.lockservice.process.Waiting;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Bytes that nobody will read are released. */
final class BufferLeaksTest {
    private final EventLoop replica = new DefaultEventLoop();
    private final SocketLoop loop = SocketLoop.open(0, NioIoHandler.newFactory(), replica);

    @AfterEach
    void close() {
        stop(loop.thread());
        stop(replica);
        loop.handshakes().close();
    }

    private static void stop(EventLoop thread) {
        Waiting.result(thread.shutdownGracefully(0, 0, TimeUnit.SECONDS));
    }

    private static ByteBuf bytes() {
        return ByteBufAllocator.DEFAULT.directBuffer().writeByte(7);
    }

    @Test
    void aLostBufferFailsItsTest() {
        assertEquals(1, bytes().refCnt());
        assertThrows(AssertionError.class, LeakCheck::check);
    }

    @Test
    void aRequestThatIsDecryptedAfterItsHandshakeHasFailed() {
        EmbeddedChannel socket = new EmbeddedChannel();
        socket.pipeline().addLast(new SocketEnd(socket, loop));
        ByteBuf request = bytes();
        socket.writeInbound(request);
        assertEquals(0, request.refCnt());
    }

    @Test
    void repliesForASocketLoopThatHasEnded() {
        stop(loop.thread());
        for (int i = 0; i < 2; i++) {
            ByteBuf reply = bytes();
            replica.execute(() -> loop.toSockets().add(reply, () -> {}));
            Waiting.until("the reply is released", () -> reply.refCnt() == 0);
        }
    }
}
