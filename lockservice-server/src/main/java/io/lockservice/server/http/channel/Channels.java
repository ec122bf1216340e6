package io.lockservice.server.http.channel;

import io.lockservice.server.admission.Caller;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.exchange.ServerContext;
import io.lockservice.server.http.request.Target;
import io.lockservice.server.sockets.Drainable;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.ServerWebSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/** The open channels of an HTTP server, and what they share. Threading: one event loop. */
public final class Channels {
    private static final System.Logger LOG = System.getLogger(Channels.class.getName());

    private static final int SESSIONS_AT_ONCE = 50;
    private static final int MAX_SESSIONS = 2_000;

    private final ChannelSettings settings;
    private final long bodyTimeoutMs;
    private final ServerContext server;
    private final BiFunction<HttpMethod, Target, Route> routes;

    private final LoopThrottler sessionTurns;
    private final ChannelMetrics metrics;
    private final LongSupplier nanoClock;
    private final Set<Channel> open = new LinkedHashSet<>();
    private final MessageReader reader = new MessageReader();
    private final ReplyText replyText = new ReplyText();
    private long lastOrderingKey;
    private boolean stopping;

    /**
     * Starts without any channels.
     *
     * @param bodyTimeoutMs how long a body may take to arrive, in milliseconds
     * @param routes finds the route for a method and a target
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public Channels(
            ChannelSettings settings,
            long bodyTimeoutMs,
            ServerContext server,
            BiFunction<HttpMethod, Target, Route> routes,
            ChannelMetrics metrics,
            LongSupplier nanoClock) {
        this.settings = settings;
        this.bodyTimeoutMs = bodyTimeoutMs;
        this.server = server;
        this.routes = routes;

        this.sessionTurns = new LoopThrottler(SESSIONS_AT_ONCE, MAX_SESSIONS, LoopThrottler::afterSockets, nanoClock);
        this.metrics = metrics;
        this.nanoClock = nanoClock;
    }

    /** Starts a channel for all requests of {@code caller}. {@code ended} runs once its connection is closed. */
    public void opened(ServerWebSocket socket, Caller caller, ChannelOptions options, Runnable ended) {
        Channel channel;
        try {
            channel = new Channel(this, socket, caller, options, ended);
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "could not open a channel", e);
            socket.closeHandler(_ -> ended.run()).close((short) CloseCode.INTERNAL);
            return;
        }
        open.add(channel);
        metrics.channelOpened();
        if (stopping) {
            channel.stop();
        } else {
            channel.greet();
        }
    }

    void closed(Channel channel) {
        if (open.remove(channel)) {
            metrics.channelClosed();
        }
    }

    /** The open channels. */
    public List<Drainable> all() {
        return List.copyOf(open);
    }

    /** Checks all channels for timeouts. Call this about once a second. */
    public void sweep() {
        new ArrayList<>(open).forEach(Channel::sweep);
    }

    /** Closes all channels because the replica is stopping. Completes when they are closed, within two seconds. */
    public Future<Void> close() {
        stopping = true;
        List<Future<Void>> closing = new ArrayList<>();
        new ArrayList<>(open).forEach(channel -> closing.add(channel.stop()));
        return closing.isEmpty()
                ? Future.succeededFuture()
                : Future.join(closing).mapEmpty();
    }

    ChannelSettings settings() {
        return settings;
    }

    long bodyTimeoutMs() {
        return bodyTimeoutMs;
    }

    ServerContext server() {
        return server;
    }

    /** A message without a method or a path gets the route of an unknown path. */
    Route route(Message.Part part) {
        HttpMethod method = part.method();
        Target target = part.target();
        return method == null || target == null
                ? routes.apply(HttpMethod.GET, new Target("", null))
                : routes.apply(method, target);
    }

    /** For keep-alives and new sessions. No window limits keep-alives, and after a failure those of all sessions arrive together. */
    LoopThrottler sessionTurns() {
        return sessionTurns;
    }

    MessageReader reader() {
        return reader;
    }

    ReplyText replyText() {
        return replyText;
    }

    long nextOrderingKey() {
        return ++lastOrderingKey;
    }

    ChannelMetrics metrics() {
        return metrics;
    }

    LongSupplier nanoClock() {
        return nanoClock;
    }
}
