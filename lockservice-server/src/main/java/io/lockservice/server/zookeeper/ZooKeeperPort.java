package io.lockservice.server.zookeeper;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Request;
import io.lockservice.server.admission.Admission;
import io.lockservice.server.admission.Caller;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.driver.LoopThrottler;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.security.AuditDescription;
import io.lockservice.server.security.Identity;
import io.lockservice.server.sockets.ClientSockets;
import io.lockservice.server.sockets.Drainable;
import io.lockservice.server.sockets.PortTls;
import io.lockservice.server.zookeeper.auth.LoginRules;
import io.lockservice.server.zookeeper.wire.Disconnect;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.share.FairLimiter;
import io.lockservice.share.Tenant;
import io.lockservice.text.ListenFailure;
import io.netty.handler.ssl.SslContext;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Accepts the connections of ZooKeeper clients. Threading: {@link #close} and {@link #actualPort} on any thread, all else on the replica's event loop. */
public final class ZooKeeperPort {
    private static final Logger LOG = System.getLogger(ZooKeeperPort.class.getName());

    private static final long SWEEP_MS = 500;

    /** Clients stay through a change of leader. If it takes longer than this, the fault is probably with this replica. */
    private static final long WITHOUT_LEADER_NANOS = 3_000_000_000L;

    /** What ZooKeeper allows for a request, and the room for the path and the ACL beside the largest content. */
    private static final int FRAME_BYTES = 1 << 20;

    private static final int BESIDE_CONTENT_BYTES = 16 << 10;

    /** Connections without credentials are one tenant, so that they leave room for those of the HTTP port. */
    private static final Tenant ANONYMOUS = new Tenant(Tenant.Kind.CONNECTION, "ZooKeeper clients");

    /**
     * What the port needs to know.
     *
     * @param release the version of this program
     * @param listening the address and the port
     * @param tls has the current certificates. Null for no TLS
     * @param plainPort a further port at that address, without TLS; 0 for none
     */
    public record Options(
            String cell,
            int replicaId,
            String release,
            NetServerOptions listening,
            @Nullable Supplier<SslContext> tls,
            int plainPort,
            LoginRules logins,
            Settings settings) {}

    /**
     * What all connections of the port share.
     *
     * @param turns spreads the reading of lists of children, counted in names
     * @param mostUnreadBytes how much may wait for one client
     * @param mostFrameBytes the length of the longest request
     * @param mostParts how many parts a multi may have
     */
    record PortContext(
            Vertx vertx,
            ReplicaView replica,
            Znodes znodes,
            WatchManager watches,
            Notifier notifier,
            LoopThrottler turns,
            long mostUnreadBytes,
            int mostFrameBytes,
            int mostParts,
            ServerStats stats,
            LoginRules logins,
            PortLog log,
            Settings settings) {
        /** Whether the session lives, by the state of this replica. */
        boolean hasSession(String session) {
            return replica.originOf(session) != null;
        }
    }

    private final Options options;
    private final Admission admission;
    private final Context context;
    private final List<NetServer> servers = new ArrayList<>();
    private final PortContext port;
    private final FourLetterWords words;

    private final Set<ClientConnection> connections = new HashSet<>();
    private final Map<String, ClientConnection> bySession = new HashMap<>();
    private Runnable stopWaiting = () -> {};
    private long readyNanos = System.nanoTime();

    /** Channels count their lines upwards. */
    private long lastOrderingKey;

    /** Call {@link #start} to open the port. */
    public ZooKeeperPort(Vertx vertx, Options options, Admission admission, ServerStats stats) {
        this.options = options;
        this.admission = admission;
        context = vertx.getOrCreateContext();
        ReplicaView replica = admission.replica();
        Znodes znodes = new Znodes(options.cell());
        WatchManager watches = new WatchManager(stats);
        Notifier notifier = new Notifier(
                vertx,
                replica,
                znodes,
                watches,
                this::failed,
                () -> closeAll(
                        new Disconnect(
                                Reason.SKIPPED_EVENTS,
                                "this replica was so far behind that it has skipped events; the client restores its watches when it connects again")));
        port = new PortContext(
                vertx,
                replica,
                znodes,
                watches,
                notifier,
                new LoopThrottler(
                        ChildListing.AT_ONCE, 4L * ChildListing.AT_ONCE, LoopThrottler::afterSockets, System::nanoTime),
                admission.size(Limit.REPLY_BYTES),
                Math.max(
                        FRAME_BYTES, options.settings().getInt(Setting.FILES_MAX_CONTENT_BYTES) + BESIDE_CONTENT_BYTES),
                options.settings().getInt(Setting.CALLS_MAX_PARTS),
                stats,
                options.logins(),
                new PortLog(stats, System::nanoTime, LOG::log),
                options.settings());
        words = new FourLetterWords(options.release(), options.replicaId(), port, connections, this::portLines);
    }

    private String portLines() {
        String plain = options.plainPort() == 0 ? "" : "clientPort=" + options.plainPort() + "\n";
        return plain + (options.tls() == null ? "clientPort=" : "secureClientPort=") + actualPort() + "\n";
    }

    /** Starts to listen. Fails if a port cannot be bound. */
    public Future<Void> start() {
        NetServerOptions plain = new NetServerOptions(options.listening()).setPort(options.plainPort());
        int handshakes = (int) admission.size(Limit.CONNECTIONS);
        // TLS must not join the frames that ReplyBuffer keeps apart.
        PortTls tls = options.tls() == null
                ? null
                : new PortTls(options.tls(), "this port needs TLS\n", handshakes, false, this::handshakeFailed);
        return listen(options.listening(), tls)
                .compose(_ -> options.plainPort() == 0 ? Future.<Void>succeededFuture() : listen(plain, null))
                .compose(_ -> {
                    long timer = port.vertx().setPeriodic(SWEEP_MS, _ -> sweep());
                    // The events of other names move the notifier on too. Otherwise the cell could drop those at its
                    // position.
                    Runnable unwatch = port.replica()
                            .watch(new Request.ReadEvents(Name.root(options.cell()), true, null, 1), this::happened);
                    port.replica().onSessionsEnded(sessions -> sessions.forEach(this::endIfGone));
                    stopWaiting = () -> {
                        port.vertx().cancelTimer(timer);
                        unwatch.run();
                    };
                    return Future.succeededFuture();
                });
    }

    private Future<Void> listen(NetServerOptions at, @Nullable PortTls tls) {
        NetServer server = port.vertx().createNetServer(at.setTcpNoDelay(true));
        servers.add(server);
        server.connectHandler(this::accept);
        return ClientSockets.listen(server::listen, ClientConnection.READ_BYTES, tls)
                .<Void>mapEmpty()
                .recover(cause -> {
                    String message = ListenFailure.message(
                            at.getHost(), at.getPort(), "ZooKeeper clients", String.valueOf(cause.getMessage()));
                    return close().transform(_ -> Future.failedFuture(new IOException(message, cause)));
                });
    }

    /** {@code why} is empty if the client has not used TLS at all. */
    private void handshakeFailed(String address, String why) {
        String plain =
                "it does not use TLS, which this port has because of tls.http; turn on TLS in the client, or send it to the replica's port zookeeperPlain";
        report(admission.connect(address, address), new Disconnect(Reason.TLS, why.isEmpty() ? plain : why));
    }

    /** {@code firstRevision} is 0 if a checkpoint has replaced the state. */
    private void happened(long firstRevision) {
        if (firstRevision == 0) {
            List.copyOf(bySession.keySet()).forEach(this::endIfGone);
        }
        port.notifier().catchUp();
    }

    /** The client must not believe any longer that it has its ephemeral znodes. */
    private void endIfGone(String session) {
        ClientConnection connection = bySession.get(session);
        if (connection != null && !port.hasSession(session)) {
            connection.sessionEnded();
        }
    }

    private void failed(RuntimeException mistake) {
        LOG.log(Level.ERROR, "could not notify the ZooKeeper clients", mistake);
        closeAll(new Disconnect(Reason.MISTAKE, "an internal error; report the preceding log lines"));
    }

    /** The protocol opens the session before a client can send a secret, so only a certificate can say whose the session is. */
    private void accept(NetSocket socket) {
        String address = String.valueOf(socket.remoteAddress());
        Caller caller = admission.connect(address, address);
        try {
            caller = caller.as(admission.authenticator().identifyZooKeeperClient(ClientSockets.tlsOf(socket)));
        } catch (ProblemException refused) {
            caller.refused(refused.problem(), null, new AuditDescription(ErrorReply.AUDIT_ACTION, "connect"), null);
            report(caller, new Disconnect(Reason.CERTIFICATE, refused.problem().detail()));
            socket.close();
            return;
        }
        FairLimiter.Part place = admission.share(Limit.CONNECTIONS, Tenant.of(caller.principal(), ANONYMOUS));
        if (!place.take(1)) {
            report(
                    caller,
                    new Disconnect(
                            Reason.CONNECTIONS,
                            "this replica has too many connections, or this caller has its share of them; raise http.maxConnections and the heap (-Xmx), and check the limit on open files"));
            socket.close();
            return;
        }
        if (caller.identity().equals(Identity.EVERYBODY)
                && admission.anonymous().counts(caller.identity())) {
            admission.anonymous().count(socket.remoteAddress().hostAddress(), "a ZooKeeper client");
        }
        ClientConnection connection = new ClientConnection(this, port, socket, caller, place, --lastOrderingKey);
        connections.add(connection);
        port.stats().countConnections(1);
        connection.start();
    }

    private void report(Caller caller, Disconnect cause) {
        port.log().about(caller).ended(cause);
    }

    private void sweep() {
        long nowNanos = System.nanoTime();
        for (ClientConnection each : List.copyOf(connections)) {
            each.check(nowNanos);
        }
        if (isCutOff()) {
            List.copyOf(bySession.values()).forEach(each -> each.close(cutOff()));
        }
        port.log().endPeriods(false);
    }

    private void closeAll(Disconnect cause) {
        List.copyOf(connections).forEach(each -> each.close(cause));
    }

    /** The port on which the server listens. Valid only after {@link #start} has succeeded. */
    public int actualPort() {
        return servers.getFirst().actualPort();
    }

    /** The open connections. */
    public List<Drainable> connections() {
        return List.copyOf(connections);
    }

    /** Closes the port and all connections. Their sessions go on at other replicas. */
    public Future<Void> close() {
        Promise<Void> closed = Promise.promise();
        context.runOnContext(_ -> {
            stopWaiting.run();
            closeAll(stopping());
            port.log().endPeriods(true);
            Future.join(servers.stream().map(NetServer::close).toList())
                    .<Void>mapEmpty()
                    .onComplete(closed);
        });
        return closed.future();
    }

    /** The reply to a four-letter word, or null if these bytes are none. */
    @Nullable
    String answer(int word, Caller asker) {
        return words.answer(word, asker.identity());
    }

    /** Whether this replica has had no leader for so long that clients are better off elsewhere. */
    boolean isCutOff() {
        if (port.replica().status().ready()) {
            readyNanos = System.nanoTime();
        }
        return System.nanoTime() - readyNanos > WITHOUT_LEADER_NANOS;
    }

    static Disconnect stopping() {
        return new Disconnect(Reason.STOPPING, "this replica is stopping; the session continues at another replica");
    }

    Disconnect cutOff() {
        return new Disconnect(
                Reason.NO_LEADER,
                "this replica has not been ready for 3 s, so the client should try another one: "
                        + port.replica().status().notReadyReason());
    }

    void opened(ClientConnection connection, String session) {
        ClientConnection before = bySession.put(session, connection);
        if (before != null) {
            before.close(new Disconnect(Reason.SESSION_MOVED, "the session has moved to another connection"));
        }
    }

    /** {@code session} is null if the connection never had one. */
    void closed(ClientConnection connection, @Nullable String session) {
        connections.remove(connection);
        port.stats().countConnections(-1);
        bySession.remove(session, connection);
    }
}
