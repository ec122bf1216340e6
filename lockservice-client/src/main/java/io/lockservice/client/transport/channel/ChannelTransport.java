package io.lockservice.client.transport.channel;

import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.NotSentException;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Sends calls over channels ({@code GET /v1/channel}, see docs/reference/channel.md): one WebSocket to each replica in use, opened when it is
 * needed and closed after 30 s without calls. Keep-alives are sent before all calls that wait for flow control.
 *
 * <p>A call waits while the channel is being opened, and fails with {@link NotSentException} if that fails. When a channel
 * breaks, all its calls fail at once. A silent replica gets a ping, and its channel is replaced if it does not react. If a
 * replica does not support channels, and for calls that do not fit into one, HTTP is used.
 *
 * <p>The state is confined to the client's loop, but {@link #send} and {@link #close} are thread-safe. Futures complete on the
 * loop, or for calls by HTTP, on any thread.
 */
public final class ChannelTransport implements Transport {
    private final ChannelLoop loop;
    private final ChannelSettings settings;
    private final Dialer dialer;
    private final Transport http;
    // Only a few entries, because a client knows few replicas.
    private final Map<Address, ReplicaConnection> routes = new HashMap<>();
    private volatile Function<Address, Future<?>> leave = _ -> Future.succeededFuture();
    private boolean closed;

    /**
     * Creates a transport.
     *
     * @param vertx runs the connections; its address resolver looks up the host name at each opening of a channel
     * @param http for calls that are not sent over a channel; closed together with this transport
     */
    public ChannelTransport(Vertx vertx, ChannelLoop loop, ChannelSettings settings, Transport http) {
        this(loop, settings, new WebSocketDialer(vertx, loop, settings), http);
    }

    ChannelTransport(ChannelLoop loop, ChannelSettings settings, Dialer dialer, Transport http) {
        this.loop = loop;
        this.settings = settings;
        this.dialer = dialer;
        this.http = http;
    }

    @Override
    public Future<Response> send(Call call) {
        Promise<Response> promise = Promise.promise();
        loop.execute(() -> sendNow(call, promise));
        return promise.future();
    }

    @Override
    public void reopen(Address address) {
        loop.execute(() -> routes.computeIfAbsent(address, this::route).reopen());
        http.reopen(address);
    }

    @Override
    public void onDrain(Function<Address, Future<?>> callback) {
        leave = callback;
    }

    @Override
    public Future<Void> close() {
        Promise<Void> promise = Promise.promise();
        loop.execute(() -> {
            closed = true;
            List.copyOf(routes.values()).forEach(ReplicaConnection::close);
            Future.join(dialer.close(), http.close()).<Void>mapEmpty().onComplete(promise);
        });
        return promise.future();
    }

    private void sendNow(Call call, Promise<Response> promise) {
        String authorization = settings.authorization();
        RequestMessages messages = RequestMessages.of(call, authorization);
        if (closed) {
            promise.fail(new NotSentException("this client is closed", new IllegalStateException("closed")));
        } else if (messages == null) {
            http.send(call).onComplete(promise);
        } else {
            routes.computeIfAbsent(call.address(), this::route).send(call, messages, authorization, promise);
        }
    }

    private ReplicaConnection route(Address address) {
        return new ReplicaConnection(address, loop, settings, dialer, http, () -> leave.apply(address));
    }
}
