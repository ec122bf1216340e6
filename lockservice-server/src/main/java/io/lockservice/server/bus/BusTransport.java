package io.lockservice.server.bus;

import io.lockservice.replica.line.SendQueue;
import io.lockservice.server.logging.ThrottledLog;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.server.sockets.SocketTransport;
import io.lockservice.server.tls.ReplicaTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.vertx.core.net.TcpConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives the connections of the event bus their TLS, a {@link FrameLimit} and a {@link SendBuffer}. With its own TLS, the event bus could
 * neither get new certificates nor know which replica it connects to.
 */
final class BusTransport extends SocketTransport {
    private static final char SEPARATOR = '@';

    /**
     * How much may wait in a socket without being under way. Heartbeats cannot overtake that. Only epoll has this option, and it is
     * named here because its class need not be there.
     */
    private static final ChannelOption<Long> UNSENT_LIMIT =
            ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT");

    private final ThrottledLog lines = new ThrottledLog();
    private final TlsFailures failures = new TlsFailures(lines);
    private final Accepted accepted;
    private final @Nullable ReplicaTls tls;
    private final long leaseMs;

    /**
     * The replica to which this thread connects next. Vert.x converts the address and then creates the channel, without
     * anything in between.
     */
    private static final ThreadLocal<@Nullable Integer> NEXT = new ThreadLocal<>();

    /**
     * @param busPort the port on which the event bus listens
     * @param tls null for connections without TLS
     * @param leaseMs see {@link SendBuffer}
     */
    BusTransport(int busPort, @Nullable ReplicaTls tls, long leaseMs) {
        super(ClientSockets.loopsOfThisMachine());
        this.accepted = new Accepted(busPort, tls, failures, lines);
        this.tls = tls;
        this.leaseMs = leaseMs;
    }

    /**
     * Whether the connections to the bus port pass through this transport. Vert.x does not promise that: a version that no
     * longer calls a method of the transport listens all the same, without TLS and without the limit.
     */
    boolean guardsBusPort() {
        return accepted.isOnBusPort();
    }

    /** The host to which the event bus connects, with the replica that must be there: {@code <id>@<host>}. */
    static String host(String replica, String host) {
        return replica + SEPARATOR + host;
    }

    @Override
    public void configure(TcpConfig options, boolean isDomainSocket, ServerBootstrap server) {
        // A port for clients replaces this handler.
        server.handler(accepted);
        super.configure(options, isDomainSocket, server);
    }

    @Override
    public SocketAddress convert(io.vertx.core.net.SocketAddress address) {
        @Nullable String host = address.host();
        int end = host == null ? -1 : host.indexOf(SEPARATOR);
        if (host == null || end < 0) {
            return super.convert(address);
        }
        NEXT.set(Integer.valueOf(host.substring(0, end)));
        return super.convert(
                io.vertx.core.net.SocketAddress.inetSocketAddress(address.port(), host.substring(end + 1)));
    }

    @Override
    public ChannelFactory<? extends Channel> channelFactory(boolean isDomainSocket) {
        ChannelFactory<? extends Channel> plain = super.channelFactory(isDomainSocket);
        return () -> {
            Channel connection = plain.newChannel();
            @Nullable Integer replica = NEXT.get();
            NEXT.remove();
            if (replica != null) {
                connection.config().setOption(UNSENT_LIMIT, 2L * SendQueue.LEAST_ENVELOPE_BYTES);
                connection.pipeline().addLast(new SendBuffer(leaseMs, ReplicaBus::monotonicMs));
            }
            if (replica != null && tls != null) {
                connection.pipeline().addLast(tls.connecting(replica), failures);
            }
            return connection;
        };
    }

    /** Handles accepted connections before the server does. */
    @Sharable
    private static final class Accepted extends ChannelInboundHandlerAdapter {
        private final int busPort;
        private final @Nullable ReplicaTls tls;
        private final TlsFailures failures;
        private final ThrottledLog lines;
        private final Set<Channel> listeners = ConcurrentHashMap.newKeySet();

        Accepted(int busPort, @Nullable ReplicaTls tls, TlsFailures failures, ThrottledLog lines) {
            this.busPort = busPort;
            this.tls = tls;
            this.failures = failures;
            this.lines = lines;
        }

        boolean isOnBusPort() {
            return listeners.stream().anyMatch(this::isBus);
        }

        private boolean isBus(Channel listener) {
            return listener.localAddress() instanceof InetSocketAddress at && at.getPort() == busPort;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            listeners.add(context.channel());
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            listeners.remove(context.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            if (isBus(context.channel()) && accepted instanceof Channel connection) {
                if (tls != null) {
                    connection.pipeline().addLast(tls.accepting(), failures);
                }
                connection.pipeline().addLast(new FrameLimit(lines));
            }
            context.fireChannelRead(accepted);
        }
    }
}
