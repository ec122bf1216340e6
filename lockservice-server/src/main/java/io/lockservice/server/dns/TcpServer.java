package io.lockservice.server.dns;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts TCP connections up to a limit and closes idle ones. At the limit, a new connection replaces the one whose
 * last query is the oldest, so a client that holds many connections cannot lock out the others.
 *
 * <p>Threading: the event loop of the replica.
 */
final class TcpServer {
    private static final long NANOS_PER_MS = 1_000_000;

    /** Size of the receive buffer: three queries of maximum size. */
    private static final int READ_BYTES = 4_096;

    /** No further replies are computed while more than this is waiting to be written. The last reply may exceed it. */
    private static final int WRITTEN_BYTES = 16_384;

    /** Size of the operating system's send buffer, which would otherwise grow to megabytes. */
    private static final int SENT_BYTES = 65_536;

    /** Most queries use UDP. The image's health check knows the HTTP port by its longer queue. */
    private static final int WAITING_CONNECTIONS = 100;

    private final QueryHandler queries;
    private final DnsSettings.Limits limits;
    private final LongSupplier nanoClock;
    private final Codec codec = new Codec();

    /** The connections with the time of their last query, oldest first. */
    private final Map<TcpConnection, Long> connections = new LinkedHashMap<>(16, 0.75f, true);

    private @Nullable NetServer server;
    private Runnable stopSweeping = () -> {};

    TcpServer(QueryHandler queries, DnsSettings.Limits limits, LongSupplier nanoClock) {
        this.queries = queries;
        this.limits = limits;
        this.nanoClock = nanoClock;
    }

    /** Starts to listen on the current event loop. */
    Future<NetServer> listen(Vertx vertx, String host, int port) {
        NetServerOptions options = new NetServerOptions().setHost(host).setPort(port);
        options.setTcpNoDelay(true).setAcceptBacklog(WAITING_CONNECTIONS);
        options.setReceiveBufferSize(READ_BYTES).setSendBufferSize(SENT_BYTES);
        NetServer opening = vertx.createNetServer(options);
        server = opening;
        long timer = vertx.setPeriodic(Math.max(1, limits.idleTimeoutMs() / 4), _ -> sweep());
        stopSweeping = () -> vertx.cancelTimer(timer);
        return opening.connectHandler(this::opened).listen();
    }

    private void opened(NetSocket socket) {
        if (connections.size() >= limits.maxConnections()) {
            queries.metrics().dropped(DnsMetrics.Dropped.OVERLOADED);
            TcpConnection oldest = connections.keySet().iterator().next();
            connections.remove(oldest);
            oldest.breakOff();
        }
        socket.setWriteQueueMaxSize(WRITTEN_BYTES);
        TcpConnection connection = new TcpConnection(
                socket, String.valueOf(socket.remoteAddress(true).hostAddress()), queries, codec, this::asked);
        connections.put(connection, nanoClock.getAsLong());
        queries.metrics().connections(connections.size());
        socket.closeHandler(_ -> {
            connections.remove(connection);
            queries.metrics().connections(connections.size());
        });
    }

    private void asked(TcpConnection connection) {
        connections.replace(connection, nanoClock.getAsLong());
    }

    /** Closes connections that sent no complete query, or accepted no reply, for too long. */
    private void sweep() {
        long oldestNanos = nanoClock.getAsLong() - limits.idleTimeoutMs() * NANOS_PER_MS;
        Iterator<Map.Entry<TcpConnection, Long>> each = connections.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<TcpConnection, Long> oldest = each.next();
            if (oldest.getValue() - oldestNanos >= 0) {
                return;
            }
            each.remove();
            oldest.getKey().breakOff();
        }
    }

    /** Stops listening and closes all connections, even if replies are still waiting. */
    Future<Void> close() {
        stopSweeping.run();
        NetServer open = server;
        Future<Void> closed = open == null ? Future.succeededFuture() : open.close();
        List.copyOf(connections.keySet()).forEach(TcpConnection::breakOff);
        return closed.onComplete(_ -> codec.close());
    }
}
