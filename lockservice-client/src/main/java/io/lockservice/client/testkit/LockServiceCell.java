package io.lockservice.client.testkit;

import io.lockservice.SessionExpiredException;
import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Session;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.TestAccess;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.engine.Await;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.server.ReplicaServer;
import io.lockservice.spi.OpenClient;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cell for tests: real replicas in this JVM, each with its own event loop, ports and data. The test decides what fails, such
 * as a replica or a client's network; nothing fails by itself.
 *
 * <pre>{@code
 * try (LockServiceCell cell = LockServiceCell.start()) {
 *     Session session = cell.session("worker");
 *     ...
 *     cell.killLeader();
 * }
 * }</pre>
 *
 * <p>Every client from this object reaches the cell through its own {@link ClientNetwork}.
 *
 * <p>Can be used on any thread except event loops, but by only one thread at a time. Every call returns after it has taken
 * effect, and throws {@link IllegalStateException} if that takes more than 30 s.
 *
 * <p>The data are in a temporary directory, which is deleted with the cell. The cell is allowed to run health checks of service instances
 * at loopback addresses.
 */
public final class LockServiceCell implements AutoCloseable {
    private static final long POLL_INTERVAL_MS = 20;
    private static final long CLIENT_TIMEOUT_MS = 2_000;

    private final InProcessReplicas replicas;
    private final CellClients clients;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** Whether the test has stopped, killed or paused a replica, or moved the leadership, since the {@link CellCheck}s last ran. */
    private boolean hadFaultSinceCheck;

    private LockServiceCell(InProcessReplicas replicas) {
        this.replicas = replicas;
        this.clients = new CellClients(replicas.config());
    }

    /** Starts a cell with three replicas. */
    public static LockServiceCell start() {
        return builder().start();
    }

    /** Returns a builder for a cell with other settings. */
    public static Builder builder() {
        return Libraries.KIT.start(Builder::new);
    }

    /** The settings of a cell. Every setter returns this object. */
    public static final class Builder {
        private final CellBlueprint blueprint = new CellBlueprint();

        private Builder() {}

        /**
         * Sets the number of replicas, 1 to 7; default 3. A single replica starts faster, but no other one can
         * take over from it.
         */
        public Builder replicas(int value) {
            blueprint.replicas(value);
            return this;
        }

        /** Sets the cell's name; default {@code test}. {@code /ls/local} always means this cell, too. */
        public Builder name(String value) {
            blueprint.name(value);
            return this;
        }

        /**
         * Sets the leader's lease in milliseconds, 100 to 60,000. It determines how soon another replica takes over from a
         * dead leader. The default is 1,000, as in production. If the lease is short, the leader may change unexpectedly on
         * a busy machine.
         */
        public Builder leaderLeaseMs(long value) {
            blueprint.leaderLeaseMs(value);
            return this;
        }

        /**
         * Whether the cell has TLS on every port and refuses callers without a certificate; default false. Every client then has a
         * certificate with the client's name as the principal. The client named {@code operator} has all permissions. The ACL
         * {@code default} lists {@code everybody}: to test your own grants, delete the file {@code /ls/local/acl/default}. The library
         * {@code org.bouncycastle:bcpkix-jdk18on} creates the certificates and must be on the class path.
         */
        public Builder secured(boolean value) {
            blueprint.secured(value);
            return this;
        }

        /** Whether each replica has a port for ZooKeeper clients; default false. See {@link LockServiceCell#zooKeeperServers}. */
        public Builder zooKeeper(boolean value) {
            blueprint.zooKeeper(value);
            return this;
        }

        /**
         * Configures the authentication of ZooKeeper clients. {@code jaasFile} sets {@code zookeeper.jaasFile}, and may be null.
         * {@code superusers} sets {@code zookeeper.superusers} to ids such as {@code sasl:admin}. By default, SASL logins fail and there is
         * no superuser.
         */
        public Builder zooKeeperLogins(@Nullable Path jaasFile, String... superusers) {
            blueprint.zooKeeperLogins(jaasFile, List.of(superusers));
            return this;
        }

        /** Sets a numeric key of the cell's configuration, such as {@code files.maxContentBytes}. */
        public Builder setting(String key, long value) {
            blueprint.setting(key, value);
            return this;
        }

        /** Starts the cell. Returns when it has a leader. */
        public LockServiceCell start() {
            InProcessReplicas started = blueprint.start();
            try {
                started.leader();
            } catch (RuntimeException e) {
                started.close();
                throw e;
            }
            LockServiceCell cell = new LockServiceCell(started);
            try {
                cell.clients.grantAll();
                return cell;
            } catch (RuntimeException e) {
                cell.close();
                throw e;
            }
        }
    }

    /**
     * Waits for the result of a future.
     *
     * @throws RuntimeException the exception the future failed with, such as a {@code CellException}
     */
    public static <T> T await(Future<T> future) {
        return BoundedWaits.result(future);
    }

    // Replicas

    /** Returns the ids of all replicas, starting with 1. */
    public List<Integer> replicas() {
        return replicas.ids();
    }

    /** Returns the ids of the running replicas, including paused ones. */
    public List<Integer> running() {
        return replicas.running();
    }

    /**
     * Returns the URLs of all replicas in the order of their ids, including stopped ones. They bypass the
     * {@link ClientNetwork}s and their faults.
     */
    public String[] urls() {
        return replicas.urls().toArray(String[]::new);
    }

    /**
     * Returns the addresses at which the replicas answer DNS queries over UDP and TCP, each as {@code host:port}, in the order
     * of their ids. They serve the domain {@code <cell>.ls}; the cell's name is {@code test} unless set by
     * {@link Builder#name}.
     */
    public String[] dnsServers() {
        return replicas.dnsServers().toArray(String[]::new);
    }

    /**
     * Returns the addresses for ZooKeeper clients, each as {@code host:port}, in the order of the ids. Joined by commas, they are a connect
     * string.
     *
     * @throws IllegalStateException unless the cell was built with {@link Builder#zooKeeper}
     */
    public String[] zooKeeperServers() {
        return replicas.zooKeeperServers().toArray(String[]::new);
    }

    /** Waits until a replica is the leader and ready to serve, and returns its id. */
    public int leader() {
        return replicas.leader();
    }

    /** Waits until there is a leader and all running replicas, except paused ones, have caught up. */
    public void awaitReady() {
        replicas.awaitReady();
        runCellChecksAfterFault();
    }

    private void runCellChecksAfterFault() {
        if (hadFaultSinceCheck) {
            hadFaultSinceCheck = false;
            // Leave the clients out of the checks if the cell has no majority or a replica is paused. In those cases,
            // even a healthy client may still be waiting for a reply, and would look stuck.
            boolean isServing = replicas.isMajorityRunning()
                    && servers().size() == running().size();
            ServiceLoader.load(CellCheck.class)
                    .forEach(each -> each.check(servers(), isServing ? clients.connected() : List.of()));
        }
    }

    List<ReplicaServer> servers() {
        return replicas.awake();
    }

    // Clients

    /** Returns a new client, which is closed with the cell. */
    public LockServiceClient client() {
        return clients.another();
    }

    /** Returns the client with this name, and creates it on the first call. It is closed with the cell. */
    public LockServiceClient client(String name) {
        return clients.named(name, UnaryOperator.identity());
    }

    /** Returns the client with this name. The first call creates it with {@code options}; later calls ignore them. */
    public LockServiceClient client(String name, UnaryOperator<ClientOptions> options) {
        return clients.named(name, options);
    }

    /** Opens a new session with a lease of 12 s, in the client with this name. */
    public Session session(String clientName) {
        return session(client(clientName), SessionOptions.named(clientName));
    }

    /** Opens a new session in this client. */
    public Session session(LockServiceClient client, SessionOptions options) {
        return BoundedWaits.await(client.openSession(options), "opening a session");
    }

    /** Returns the network between the cell and a client that this object has handed out. */
    public ClientNetwork network(LockServiceClient client) {
        return clients.networkOf(client);
    }

    /**
     * Returns the network with this name. Use it for a client that the program under test creates itself with
     * {@link ClientNetwork#clientOptions()}.
     */
    public ClientNetwork network(String name) {
        return clients.network(name);
    }

    /** Closes a client and forgets it together with its network. */
    public void close(LockServiceClient client) {
        clients.close(client);
    }

    // Faults of clients

    /** Drops all traffic between this client and the cell until {@link #heal}. Connections are not refused. */
    public void partition(LockServiceClient client) {
        network(client).partition();
    }

    /** Ends all partitions and delays in the network of this client. */
    public void heal(LockServiceClient client) {
        network(client).heal();
    }

    /**
     * Pauses this client until {@link #resume}: it sends no keep-alives and runs no timers or callbacks. Other threads can
     * still call its sessions and locks, such as {@link Session#isSafe}. Not for clients that run on your own Vert.x.
     *
     * @param atMost the client resumes by itself after this time
     */
    public void pause(LockServiceClient client, Duration atMost) {
        clients.pause(new TestAccess(client), atMost);
    }

    /**
     * Same as {@link #pause(LockServiceClient, Duration)}, for all clients in this JVM that connect through the {@linkplain #network(String)
     * network} with this name. That includes the clients that the application under test has created.
     *
     * @throws IllegalArgumentException if there is no such client
     */
    public void pause(String network, Duration atMost) {
        clients.using(network).forEach(each -> clients.pause(each, atMost));
    }

    /** Resumes a paused client. */
    public void resume(LockServiceClient client) {
        clients.resume(new TestAccess(client));
    }

    /** Resumes the clients that connect through the network with this name. */
    public void resume(String network) {
        clients.using(network).forEach(clients::resume);
    }

    /**
     * Expires a session as if its lease had run out: its locks become free after their lock-delays, its ephemeral nodes are deleted, and
     * there is a {@code session-expired} event. Returns when the cell has expired the session. A client that can reach the cell has also
     * learned of the expiry by then.
     *
     * <p>In a real expiry, the client stops considering the session safe before the cell expires it. With this method the order is
     * reversed, because the lease has not really run out: the client briefly considers an expired session safe. If your test depends on the
     * real order, use {@link #partition} or {@link #pause} and wait for the lease to end.
     */
    public void expire(Session session) {
        expireInCell(session.id());
        if (!clients.isCutOff(session.client())) {
            ApiRequest readSession = SessionApi.getSession(session.id()).operation();
            Await.quietly("reading the session", session.execute(readSession), CLIENT_TIMEOUT_MS);
        }
    }

    /**
     * Same as {@link #expire(Session)}, for the sessions of all clients in this JVM that connect through the {@linkplain #network(String)
     * network} with this name. That includes the clients that the application under test has created.
     *
     * @throws IllegalArgumentException if there is no such client
     */
    public void expire(String network) {
        for (OpenClient client : clients.using(network)) {
            client.sessions().forEach(this::expireInCell);
            if (!clients.isPaused(client) && !network(network).isFaulty()) {
                Await.quietly(
                        "reading the sessions", Future.fromCompletionStage(client.checkSessions()), CLIENT_TIMEOUT_MS);
            }
        }
    }

    private void expireInCell(String session) {
        replicas.expire(session);
        LockServiceClient operator = clients.operator();
        ApiRequest readSession = SessionApi.getSession(session).operation();
        BoundedWaits.until(() -> pollSessionExpired(operator, readSession, session), "expiring the session");
    }

    private @Nullable Boolean pollSessionExpired(LockServiceClient operator, ApiRequest readSession, String session) {
        Future<Boolean> over = operator.execute(readSession)
                .map(_ -> false)
                .recover(failure -> failure instanceof SessionExpiredException
                        ? Future.succeededFuture(true)
                        : Future.failedFuture(failure));
        if (BoundedWaits.await(over, "asking the cell for the session")) {
            return true;
        }
        // The session is still alive. Ask again, because a leader change may have lost the request to expire it.
        replicas.expire(session);
        sleepBetweenPolls();
        return null;
    }

    private static void sleepBetweenPolls() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // Faults of replicas

    /** Stops the leader in an orderly way: it first hands over the leadership. Returns its id. */
    public int stopLeader() {
        int leader = leader();
        stop(leader);
        return leader;
    }

    /** Kills the leader: it hands nothing over, and its connections break. Returns its id. */
    public int killLeader() {
        int leader = leader();
        kill(leader);
        return leader;
    }

    /**
     * Pauses the leader, as a long garbage collection would: its connections stay open but silent. Another replica takes over
     * when the leader's lease is over. Returns the id of the paused replica.
     *
     * @param atMost the replica resumes by itself after this time
     */
    public int pauseLeader(Duration atMost) {
        int leader = leader();
        pause(leader, atMost);
        return leader;
    }

    /** Transfers the leadership to another replica. Returns the id of the new leader. */
    public int transferLeadership() {
        int former = leader();
        moveLeader(null);
        int next = replicas.leaderOtherThan(former);
        runCellChecksAfterFault();
        return next;
    }

    /** Transfers the leadership to this replica. */
    public void transferLeadership(int to) {
        replicas.member(to);
        moveLeader(to);
        BoundedWaits.until(() -> leader() == to ? Boolean.TRUE : null, "transferring the leadership to replica " + to);
        runCellChecksAfterFault();
    }

    private void moveLeader(@Nullable Integer to) {
        hadFaultSinceCheck = true;
        BoundedWaits.await(clients.operator().call(CellApi.moveLeader(to)).future(), "transferring the leadership");
    }

    /** Stops a replica in an orderly way. Does nothing if it is not running. */
    public void stop(int replica) {
        hadFaultSinceCheck = true;
        replicas.stop(replica);
    }

    /** Kills a replica. Does nothing if it is not running. */
    public void kill(int replica) {
        hadFaultSinceCheck = true;
        replicas.kill(replica);
    }

    /** Pauses a replica; see {@link #pauseLeader}. */
    public void pause(int replica, Duration atMost) {
        hadFaultSinceCheck = true;
        replicas.pause(replica, atMost);
    }

    /** Resumes all paused replicas. */
    public void resume() {
        replicas.resumeAll();
    }

    /**
     * Starts a replica with its existing data, and stops it first if it is running. {@link #awaitReady} waits until it
     * has caught up.
     */
    public void restart(int replica) {
        stop(replica);
        replicas.start(replica);
    }

    /**
     * Ends all faults: heals all networks, resumes paused clients and replicas, starts stopped replicas, and waits until the
     * cell is ready.
     */
    public void repair() {
        clients.repair();
        replicas.resumeAll();
        replicas.ids().forEach(replicas::start);
        awaitReady();
    }

    /**
     * Deletes the cell's data when the JVM exits. Use it instead of {@link #close()} if the cell must keep serving the application's
     * shutdown hooks.
     *
     * @hidden
     */
    public void deleteDataAtExit() {
        replicas.deleteDataAtExit();
    }

    /** Closes the clients and then the cell. Waits for the clients only if a majority of the replicas is running. A second call does nothing. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        try {
            runCellChecksAfterFault();
        } finally {
            closeAll();
        }
    }

    private void closeAll() {
        clients.repair();
        replicas.resumeAll();
        Future<Void> clientsClosed = clients.shutdown();
        if (replicas.isMajorityRunning()) {
            Await.quietly("closing the clients", clientsClosed, CLIENT_TIMEOUT_MS);
        }
        replicas.close();
        clients.close();
    }
}
