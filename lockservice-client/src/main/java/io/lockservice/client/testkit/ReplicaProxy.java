package io.lockservice.client.testkit;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Forwards one client's connections to one replica under the current {@link NetworkConditions}. Used on its event loop only. */
final class ReplicaProxy {
    private static final String LOOPBACK = "127.0.0.1";

    private final Vertx vertx;
    private final String host;
    private final int port;
    private final NetClient outwards;
    private final Set<Link> links = new LinkedHashSet<>();
    private NetworkConditions conditions = NetworkConditions.GOOD;
    private @Nullable NetServer server;
    private volatile int ownPort;

    ReplicaProxy(Vertx vertx, NetClient outwards, String host, int port) {
        this.vertx = vertx;
        this.outwards = outwards;
        this.host = host;
        this.port = port;
    }

    /** Starts to listen on a free port. */
    Future<ReplicaProxy> open() {
        NetServer opening = vertx.createNetServer();
        return opening.connectHandler(this::connected).listen(0, LOOPBACK).map(_ -> {
            server = opening;
            ownPort = opening.actualPort();
            return this;
        });
    }

    /** Returns the host at which the client reaches the replica through this proxy. */
    String host() {
        return LOOPBACK;
    }

    /** Returns the port of {@link #host}. */
    int port() {
        return ownPort;
    }

    /** Whether this proxy forwards to the replica at that address. */
    boolean leadsTo(String otherHost, int otherPort) {
        return host.equals(otherHost) && port == otherPort;
    }

    /** Changes the conditions, also for open connections. Completes when the change has taken effect. Thread-safe. */
    Future<Void> change(UnaryOperator<NetworkConditions> change) {
        return onLoop(() -> {
            conditions = change.apply(conditions);
            List.copyOf(links).forEach(Link::changed);
        });
    }

    /** Breaks all open connections. Thread-safe. */
    Future<Void> cut() {
        return onLoop(() -> List.copyOf(links).forEach(Link::cut));
    }

    private Future<Void> onLoop(Runnable action) {
        Promise<Void> done = Promise.promise();
        vertx.runOnContext(_ -> {
            action.run();
            done.complete();
        });
        return done.future();
    }

    /** Closes the proxy and its connections. */
    Future<Void> close() {
        NetServer open = server;
        return cut().compose(_ -> open == null ? Future.succeededFuture() : open.close());
    }

    private void connected(NetSocket client) {
        Link link = new Link(client);
        links.add(link);
        client.pause();
        link.changed();
    }

    /** A client's connection, together with the proxy's connection to the replica. */
    private final class Link {
        private final NetSocket client;
        private final List<Pipe> pipes = new ArrayList<>();
        private @Nullable NetSocket replica;
        private boolean connecting;
        private boolean closed;

        Link(NetSocket client) {
            this.client = client;
            client.exceptionHandler(_ -> {});
            client.closeHandler(_ -> ended());
        }

        void changed() {
            if (!connecting && !conditions.silent()) {
                connecting = true;
                outwards.connect(port, host).onSuccess(this::joined).onFailure(_ -> cut());
            }
            pipes.forEach(Pipe::deliver);
        }

        private void joined(NetSocket opened) {
            if (closed) {
                opened.close();
                return;
            }
            replica = opened;
            pipes.add(new Pipe(vertx, client, opened, () -> conditions, this::ended));
            pipes.add(new Pipe(vertx, opened, client, () -> conditions, this::ended));
            pipes.forEach(Pipe::begin);
        }

        private void ended() {
            closed = true;
            links.remove(this);
        }

        void cut() {
            ended();
            client.close();
            NetSocket opened = replica;
            if (opened != null) {
                opened.close();
            }
        }
    }
}
