package io.lockservice.server.zookeeper;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Request;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.driver.ReplicaCalls;
import io.lockservice.settings.MemoryBudget;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.ReplyMemory;
import io.lockservice.text.ListenFailure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of ZooKeeper clients. Threading: {@link #close} and {@link #actualPort} on any thread, all else on the replica's event loop. */
public final class ZooKeeperPort {
    private static final Logger LOG = System.getLogger(ZooKeeperPort.class.getName());

    private static final long SWEEP_MS = 500;

    /** Clients stay through a change of leader. If it takes longer than this, the fault is probably with this replica. */
    private static final long WITHOUT_LEADER_NANOS = 3_000_000_000L;

    private static final long LOG_EVERY_NANOS = 10_000_000_000L;

    /** What ZooKeeper allows for a request, and the room for the path and the ACL beside the largest content. */
    private static final int FRAME_BYTES = 1 << 20;

    private static final int BESIDE_CONTENT_BYTES = 16 << 10;

    /**
     * What the port needs to know.
     *
     * @param release the version of this program
     * @param listening the address, the port, and TLS if there is any
     *
     * @param requests the heap for open requests, which all ports share
     * @param replies the same for replies
     */
    public record Options(
            String cell,
            int replicaId,
            String release,
            NetServerOptions listening,
            Settings settings,
            FairLimiter requests,
            ReplyMemory replies) {}

    private final Options options;
    private final Guest.Door door;
    private final Context context;
    private final NetServer server;
    private final Port port;
    private final Words words;
    private final Connection.Host host = new Host();
    private final Set<Connection> connections = new HashSet<>();
    private final Map<String, Connection> bySession = new HashMap<>();
    private Runnable stopWaiting = () -> {};
    private long readyNanos = System.nanoTime();
    private long loggedNanos = System.nanoTime() - LOG_EVERY_NANOS;

    /** Channels count their lines upwards. */
    private long lastLine;

    /** Call {@link #start} to open the port. */
    public ZooKeeperPort(Vertx vertx, Options options, ReplicaCalls replica, Guest.Door door, Traffic traffic) {
        this.options = options;
        this.door = door;
        context = vertx.getOrCreateContext();
        server = vertx.createNetServer(options.listening().setTcpNoDelay(true));
        MemoryBudget heap = new MemoryBudget(Runtime.getRuntime().maxMemory());
        Znodes znodes = new Znodes(options.cell());
        Watches watches = new Watches(heap.watchBytes(), traffic);
        Notifier notifier = new Notifier(
                vertx, replica, znodes, watches, this::failed, () -> closeAll("this replica has skipped events"));
        port = new Port(
                vertx,
                replica,
                znodes,
                watches,
                notifier,
                options.requests(),
                new LoopThrottler(Listing.AT_ONCE, 4L * Listing.AT_ONCE, LoopThrottler::afterSockets, System::nanoTime),
                new FairLimiter(heap.replyBytes()),
                options.replies(),
                Math.max(
                        FRAME_BYTES, options.settings().getInt(Setting.FILES_MAX_CONTENT_BYTES) + BESIDE_CONTENT_BYTES),
                options.settings().getInt(Setting.CALLS_MAX_PARTS),
                traffic);
        words = new Words(
                options.release(), options.replicaId(), () -> new Words.Facts(replica.status(), traffic, actualPort()));
    }

    /** Starts to listen. Fails if the port cannot be bound. */
    public Future<Void> start() {
        return server.connectHandler(this::opened).listen().transform(listening -> {
            if (listening.failed()) {
                NetServerOptions at = options.listening();
                String message = ListenFailure.message(
                        at.getHost(),
                        at.getPort(),
                        "ZooKeeper clients",
                        String.valueOf(listening.cause().getMessage()));
                return Future.failedFuture(new IOException(message, listening.cause()));
            }
            long timer = port.vertx().setPeriodic(SWEEP_MS, due -> sweep());
            // The events of other names move the notifier on too. Otherwise the cell could drop those at its position.
            Runnable unwatch = port.replica()
                    .watch(
                            new Request.ReadEvents(Name.root(options.cell()), true, null, 1),
                            first -> port.notifier().catchUp());
            stopWaiting = () -> {
                port.vertx().cancelTimer(timer);
                unwatch.run();
            };
            return Future.succeededFuture();
        });
    }

    private void failed(RuntimeException mistake) {
        LOG.log(Level.ERROR, "could not notify the ZooKeeper clients", mistake);
        closeAll("a mistake in this program");
    }

    private void opened(NetSocket socket) {
        String address = String.valueOf(socket.remoteAddress());
        try {
            Connection connection =
                    new Connection(port, host, socket, door.admit(socket.sslSession(), address), --lastLine);
            connections.add(connection);
            port.traffic().countConnections(1);
            connection.start();
        } catch (ProblemException refused) {
            report(address, refused.problem().detail());
            socket.close();
        }
    }

    /** The protocol cannot tell a client why its connection ends. A client that tries again and again must not fill the log. */
    private void report(String address, @Nullable String reason) {
        port.traffic().countCutOff();
        if (System.nanoTime() - loggedNanos >= LOG_EVERY_NANOS) {
            loggedNanos = System.nanoTime();
            LOG.log(Level.WARNING, "closing the connection of the ZooKeeper client {0}: {1}", address, reason);
        }
    }

    private void sweep() {
        long nowNanos = System.nanoTime();
        for (Connection each : List.copyOf(connections)) {
            each.check(nowNanos);
        }
        if (host.isCutOff()) {
            List.copyOf(bySession.values())
                    .forEach(each -> each.close(new Hangup("this replica has no leader", false)));
        }
    }

    private void closeAll(String reason) {
        List.copyOf(connections).forEach(each -> each.close(new Hangup(reason, false)));
    }

    /** The port on which the server listens. Valid only after {@link #start} has succeeded. */
    public int actualPort() {
        return server.actualPort();
    }

    /** Closes the port and all connections. Their sessions go on at other replicas. */
    public Future<Void> close() {
        Promise<Void> closed = Promise.promise();
        context.runOnContext(here -> {
            stopWaiting.run();
            closeAll("this replica stops");
            server.close().onComplete(closed);
        });
        return closed.future();
    }

    private final class Host implements Connection.Host {
        @Override
        public @Nullable String answer(int word) {
            return words.answer(word);
        }

        @Override
        public boolean isCutOff() {
            if (port.replica().status().ready()) {
                readyNanos = System.nanoTime();
            }
            return System.nanoTime() - readyNanos > WITHOUT_LEADER_NANOS;
        }

        @Override
        public void opened(Connection connection, String session) {
            Connection before = bySession.put(session, connection);
            if (before != null) {
                before.close(new Hangup("the session has moved to another connection", false));
            }
        }

        @Override
        public void closed(Connection connection, @Nullable String session, Hangup cause) {
            connections.remove(connection);
            port.traffic().countConnections(-1);
            bySession.remove(session, connection);
            if (cause.needsAttention()) {
                report(connection.address(), cause.getMessage());
            }
        }
    }
}
