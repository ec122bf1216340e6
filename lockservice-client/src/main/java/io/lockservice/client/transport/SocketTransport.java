package io.lockservice.client.transport;

import io.lockservice.client.credentials.RenewedFiles;
import io.lockservice.client.credentials.Tls;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/**
 * Does what {@link HttpTransport} does, with blocking sockets, which start much sooner than Vert.x. Each call in progress has a connection
 * with two threads, so this is only for programs with few calls at a time. Thread-safe.
 *
 * <p>The JDK's clients do not fit. The newer one starts as slowly as Vert.x. The older one either repeats a write by itself, so that a
 * failure to connect may hide an attempt that arrived, or drops the body of a 401.
 *
 * @hidden
 */
public final class SocketTransport implements Transport {
    private final Tls tls;
    private final int connectTimeoutMs;
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1, SocketConnection::daemon);
    private final List<Open> connections = new ArrayList<>();

    /** Which IP address of its name a new connection takes. A failure moves on to the next. */
    private final Map<Address, Integer> turns = new ConcurrentHashMap<>();

    private boolean isClosed;

    /** A connection, with the values of the files of TLS when it was opened. Renewed files need a new one. */
    private record Open(Address address, List<?> credentials, SocketConnection connection) {
        boolean fits(Address other, List<?> now) {
            return address.equals(other) && credentials.equals(now);
        }
    }

    /** Creates a transport. {@code tls} is for {@code https} addresses. */
    public SocketTransport(Tls tls, int connectTimeoutMs) {
        this.tls = tls;
        this.connectTimeoutMs = connectTimeoutMs;
        timers.setRemoveOnCancelPolicy(true);
    }

    @Override
    public synchronized Future<Response> send(Call call) {
        if (isClosed) {
            return Future.failedFuture(NotSentException.of(call, closed()));
        }
        SocketConnection.Exchange exchange = new SocketConnection.Exchange(call);
        List<?> credentials = tls.files().stream().map(RenewedFiles::value).toList();
        connections.removeIf(each -> each.connection().isClosed());
        for (Open each : connections) {
            if (each.fits(call.address(), credentials) && each.connection().offer(exchange)) {
                return exchange.reply();
            }
        }
        int turn = turns.getOrDefault(call.address(), 0);
        exchange.reply().onFailure(_ -> turns.merge(call.address(), turn + 1, Math::max));
        SocketConnection connection = new SocketConnection(call.address(), turn, tls, connectTimeoutMs, timers);
        connections.add(new Open(call.address(), credentials, connection));
        connection.offer(exchange);
        return exchange.reply();
    }

    @Override
    public synchronized void reopen(Address address) {
        turns.merge(address, 1, Integer::sum);
        for (Open each : connections) {
            if (each.address().equals(address)) {
                each.connection().closeIfIdle();
            }
        }
    }

    @Override
    public synchronized Future<Void> close() {
        isClosed = true;
        List.copyOf(connections).forEach(each -> each.connection().close(closed()));
        timers.shutdownNow();
        return Future.succeededFuture();
    }

    private static IllegalStateException closed() {
        return new IllegalStateException("this client is closed");
    }
}
