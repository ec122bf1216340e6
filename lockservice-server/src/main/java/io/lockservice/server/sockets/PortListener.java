package io.lockservice.server.sockets;

import io.netty.bootstrap.ServerBootstrapConfig;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Gives each socket that a port accepts to a socket loop. The port's server gets a {@link PortEnd} instead.
 *
 * <p>Threading: Vert.x's thread that accepts connections.
 */
final class PortListener extends ChannelInboundHandlerAdapter {
    private final ServerBootstrapConfig server;
    private final List<SocketLoop> loops;
    private final int readBytes;
    private final @Nullable PortTls tls;
    private final Semaphore handshakes;
    private int next;

    PortListener(ServerBootstrapConfig server, List<SocketLoop> loops, int readBytes, @Nullable PortTls tls) {
        this.server = server;
        this.loops = loops;
        this.readBytes = readBytes;
        this.tls = tls;
        this.handshakes = new Semaphore(tls == null ? 0 : tls.mostHandshakes());
    }

    @Override
    public void channelRead(ChannelHandlerContext listener, Object accepted) {
        Channel socket = (Channel) accepted;
        next = (next + 1) % loops.size();
        SocketLoop loop = loops.get(next);
        SocketEnd end = new SocketEnd(socket, loop);
        socket.config().setRecvByteBufAllocator(new ReadSizes(loop, readBytes));
        try {
            socket.config().setOptions(server.childOptions());
        } catch (ChannelException clientHasLeft) {
            socket.unsafe().closeForcibly();
            return;
        }
        if (tls != null) {
            socket.pipeline()
                    .addLast(
                            new TlsHandshake(socket, loop, tls, handshakes, session -> end.open(session, this::serve)));
        }
        socket.pipeline().addLast(end);
        loop.thread().execute(() -> {
            // The loop reads the socket only after this task.
            ChannelFuture unused = loop.thread().register(socket);
            if (tls == null && socket.isOpen()) {
                end.open(null, this::serve);
            }
        });
    }

    /** Does on the replica's loop what Netty does with an accepted socket. */
    private void serve(PortEnd connection) {
        connection.pipeline().addLast(server.childHandler());
        try {
            ChannelFuture unused = server.childGroup().register(connection);
        } catch (IllegalStateException serverIsClosed) {
            connection.unsafe().closeForcibly();
        }
    }
}
