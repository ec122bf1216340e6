package io.lockservice.zookeeper.copy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.jspecify.annotations.Nullable;

/** The session with one side, which is ZooKeeper or a cell. No request blocks, and their replies arrive on the client's thread. */
final class Ensemble implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final long CONNECT_SECONDS = 20;
    private static final long PATIENCE_SECONDS = 60;
    private static final Executor SOON = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    /** Every server refuses this, so a multi that ends with it changes nothing. */
    private static final Op IMPOSSIBLE = Op.delete(Address.RESERVED, -1);

    /** The value is null if the request has failed, and for data that are null. */
    record Reply<T>(Code code, @Nullable T value, Stat stat) {
        static <T> Reply<T> of(int code, @Nullable T value, @Nullable Stat stat) {
            return new Reply<>(Code.get(code), value, stat == null ? new Stat() : stat);
        }

        boolean isOk() {
            return code == Code.OK;
        }
    }

    /** Sends a request, and passes its reply on. */
    private interface Request<T> {
        void send(Consumer<Reply<T>> replied);
    }

    /** Only a subclass gets to see the zxids of the replies. */
    @SuppressWarnings("try")
    private static final class Client extends ZooKeeper {
        Client(String servers, Watcher watcher, HostProvider hosts, ZKClientConfig config) throws IOException {
            super(servers, SESSION_TIMEOUT_MS, watcher, false, hosts, config);
        }

        long lastZxid() {
            return cnxn.getLastZxid();
        }
    }

    /** The client tries its servers for ever, and reports no attempt. This one notices when each has had its turn, and one a second turn. */
    private final class Servers implements HostProvider {
        private final HostProvider all =
                new StaticHostProvider(new ConnectStringParser(address.connectString()).getServerAddresses());
        private int attempts;

        @Override
        public InetSocketAddress next(long pauseMs) {
            if (attempts++ > size()) {
                firstConnection.complete(Code.CONNECTIONLOSS);
            }
            return all.next(pauseMs);
        }

        @Override
        public int size() {
            return all.size();
        }

        @Override
        public void onConnected() {
            all.onConnected();
        }

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            return all.updateServerList(servers, current);
        }
    }

    private final CompletableFuture<Code> firstConnection = new CompletableFuture<>();
    private final Address address;
    private final ClientSettings settings;
    private volatile Client client;
    private volatile boolean isRefused;
    private volatile @Nullable Boolean readsBatches;

    /** When the first of the requests that have failed in a row did so, by {@link System#nanoTime}. */
    private volatile @Nullable Long lostAt;

    /** Connects, and throws a {@link Failure} with the reason if it cannot. */
    Ensemble(Address address, ClientSettings settings) {
        this.address = address;
        this.settings = settings;
        ClientLog.clear();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_SECONDS);
        client = open();
        // A server with Netty can answer a login before the handshake if both arrive together. So the logins wait for
        // the session.
        Code code = within(firstConnection, endNanos);
        if (code == Code.OK) {
            logIn();
            // A server may also refuse a login by ending the connection.
            code = Code.CONNECTIONLOSS;
            for (int left = address.servers().size() + 1;
                    left > 0 && code == Code.CONNECTIONLOSS && !isRefused;
                    left--) {
                CompletableFuture<Code> reply = new CompletableFuture<>();
                sendSync(answer -> reply.complete(answer.code()));
                code = within(reply, endNanos);
            }
        }
        if (code != Code.OK || isRefused) {
            Failure failure = isRefusal(code)
                    ? refusal()
                    : Failure.of("Cannot connect to " + this + ": " + ClientLog.reasons("it does not respond")
                            + ". Check the address, whether the port has TLS (" + option("config")
                            + "), and the login. The server's log may say more.");
            close();
            throw failure;
        }
    }

    private static Code within(CompletableFuture<Code> outcome, long endNanos) {
        return outcome.completeOnTimeout(Code.OPERATIONTIMEOUT, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
                .join();
    }

    private void logIn() {
        settings.digests().forEach(each -> client.addAuthInfo("digest", each.getBytes(StandardCharsets.UTF_8)));
    }

    private Client open() {
        try {
            return new Client(address.connectString(), this::changed, new Servers(), settings.config());
        } catch (IOException | IllegalArgumentException failed) {
            throw Failure.of("Cannot connect to " + this + ": " + ClientLog.rootCause(failed));
        }
    }

    /** After a failed login with JAAS the client would go on without one. */
    private void changed(WatchedEvent event) {
        if (event.getState() == Watcher.Event.KeeperState.AuthFailed) {
            isRefused = true;
            firstConnection.complete(Code.AUTHFAILED);
        } else if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
            firstConnection.complete(Code.OK);
        }
    }

    private boolean isRefusal(Code code) {
        return isRefused || code == Code.AUTHFAILED || code == Code.SESSIONCLOSEDREQUIRESASLAUTH;
    }

    private Failure refusal() {
        return Failure.of("The login at " + this + " has failed: " + ClientLog.reasons("the server has rejected it")
                + ". Check the users and passwords in " + option("jaas") + " and " + option("digest")
                + ". A server that demands SASL needs " + option("jaas") + ".");
    }

    /** Waits until the server has all writes so far. Opens a new session if the last one has expired. */
    void sync() {
        if (!client.getState().isAlive() && !isRefused) {
            close();
            client = open();
            logIn();
        }
        Window.result(repeated(this::sendSync));
        // Not every server puts its latest zxid into the reply to a sync.
        Window.result(acl(Address.RESERVED));
    }

    private void sendSync(Consumer<Reply<Integer>> replied) {
        client.sync("/", (code, _, _) -> replied.accept(Reply.of(code, null, null)), null);
    }

    /** The highest zxid that the server has sent. */
    long zxid() {
        return client.lastZxid();
    }

    CompletableFuture<Reply<List<ACL>>> acl(String path) {
        return repeated(replied ->
                client.getACL(path, null, (code, _, _, acl, stat) -> replied.accept(Reply.of(code, acl, stat)), null));
    }

    CompletableFuture<Reply<byte[]>> data(String path) {
        return repeated(replied -> client.getData(
                path, false, (code, _, _, data, stat) -> replied.accept(Reply.of(code, data, stat)), null));
    }

    /** Finds out whether the server reads many znodes with one request, as ZooKeeper does from 3.6 on. An older one ends the connection. */
    void tryBatches() {
        if (readsBatches == null) {
            try {
                readsBatches = !isOldest()
                        && Window.result(once(dataOf(List.of(Address.RESERVED))))
                                        .value()
                                != null;
            } catch (Interruption lost) {
                readsBatches = false;
            }
            sync();
        }
    }

    /** Whether this is ZooKeeper 3.4, which has no containers, no TTL nodes and no znode for its configuration. */
    boolean isOldest() {
        return Window.result(acl(ZooDefs.CONFIG_NODE)).code() == Code.NONODE;
    }

    boolean isCell() {
        return Window.result(probe(Op.setData(Address.ZXID, new byte[] {'1'}, -1))) != Code.NONODE;
    }

    /** Whether this server supports {@link #raiseCounts}. ZooKeeper has no such znode. */
    boolean raisesCounts() {
        // A cell that knows the request checks the permissions. The copy needs none for this znode.
        Code code = Window.result(probe(raiseCounts(Address.RESERVED, 0, 0)));
        return code == Code.OK || code == Code.NOAUTH;
    }

    /** Raises the version and the next sequential number of a znode. 0 leaves a count as it is. */
    static Op raiseCounts(String path, long version, long number) {
        return Op.setData(Address.COUNTS, (version + " " + number + " " + path).getBytes(StandardCharsets.UTF_8), -1);
    }

    /** The replies are in the order of the paths. */
    CompletableFuture<List<Reply<byte[]>>> data(List<String> paths) {
        if (paths.size() < 2 || !Objects.equals(readsBatches, true)) {
            return oneByOne(paths);
        }
        return repeated(dataOf(paths)).thenCompose(reply -> {
            List<OpResult> results = reply.value();
            // A cell refuses the whole request if the data have grown too much.
            return results == null
                    ? oneByOne(paths)
                    : CompletableFuture.completedFuture(
                            results.stream().map(Ensemble::asReply).toList());
        });
    }

    private Request<List<OpResult>> dataOf(List<String> paths) {
        return replied -> client.multi(
                paths.stream().map(Op::getData).toList(),
                (code, _, _, results) -> replied.accept(Reply.of(code, results, null)),
                null);
    }

    private static Reply<byte[]> asReply(OpResult result) {
        return result instanceof OpResult.GetDataResult read
                ? Reply.of(Code.OK.intValue(), read.getData(), read.getStat())
                : Reply.of(((OpResult.ErrorResult) result).getErr(), null, null);
    }

    private CompletableFuture<List<Reply<byte[]>>> oneByOne(List<String> paths) {
        List<CompletableFuture<Reply<byte[]>>> all =
                paths.stream().map(this::data).toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
    }

    CompletableFuture<Reply<List<String>>> children(String path) {
        return repeated(replied -> client.getChildren(
                path, false, (code, _, _, names, stat) -> replied.accept(Reply.of(code, names, stat)), null));
    }

    /** What the server would answer to a multi. Nothing is written. */
    CompletableFuture<Code> probe(Op... operations) {
        List<Op> all =
                Stream.concat(Stream.of(operations), Stream.of(IMPOSSIBLE)).toList();
        return repeated(multiOf(all))
                .thenApply(reply -> Objects.equals(reply.value(), operations.length) ? Code.OK : reply.code());
    }

    /** The value of the reply is the index of the operation that has failed. */
    CompletableFuture<Reply<Integer>> multi(List<Op> operations) {
        return once(multiOf(operations));
    }

    private Request<Integer> multiOf(List<Op> operations) {
        return replied -> client.multi(
                operations, (code, _, _, results) -> replied.accept(Reply.of(code, failedIndex(results), null)), null);
    }

    private static @Nullable Integer failedIndex(@Nullable List<OpResult> results) {
        for (int i = 0; results != null && i < results.size(); i++) {
            if (results.get(i) instanceof OpResult.ErrorResult result && result.getErr() != 0) {
                return i;
            }
        }
        return null;
    }

    /** Sends a create or a setData without a multi. */
    CompletableFuture<Reply<Integer>> write(Op operation) {
        if (operation.toRequestRecord() instanceof CreateRequest request) {
            return create(request.getPath(), request.getData(), request.getAcl());
        }
        SetDataRequest request = (SetDataRequest) operation.toRequestRecord();
        return setData(request.getPath(), request.getData(), request.getVersion());
    }

    CompletableFuture<Reply<Integer>> create(String path, byte @Nullable [] data, List<ACL> acl) {
        return once(replied -> client.create(
                path,
                data,
                acl,
                CreateMode.PERSISTENT,
                (code, _, _, _) -> replied.accept(Reply.of(code, null, null)),
                null));
    }

    CompletableFuture<Reply<Integer>> setData(String path, byte @Nullable [] data, int version) {
        return once(replied -> client.setData(
                path, data, version, (code, _, _, stat) -> replied.accept(Reply.of(code, null, stat)), null));
    }

    CompletableFuture<Reply<Integer>> setAcl(String path, List<ACL> acl) {
        return once(replied ->
                client.setACL(path, acl, -1, (code, _, _, stat) -> replied.accept(Reply.of(code, null, stat)), null));
    }

    /** For a write: if the connection is lost, nobody knows whether it was done. */
    private <T> CompletableFuture<Reply<T>> once(Request<T> request) {
        CompletableFuture<Reply<T>> result = new CompletableFuture<>();
        request.send(reply -> complete(result, reply));
        return result;
    }

    private <T> CompletableFuture<Reply<T>> repeated(Request<T> request) {
        CompletableFuture<Reply<T>> result = new CompletableFuture<>();
        repeat(request, result);
        return result;
    }

    private <T> void repeat(Request<T> request, CompletableFuture<Reply<T>> result) {
        request.send(reply -> {
            if (isLoss(reply.code()) && !isRefused && hasPatience()) {
                SOON.execute(() -> repeat(request, result));
            } else {
                complete(result, reply);
            }
        });
    }

    private static boolean isLoss(Code code) {
        return code == Code.CONNECTIONLOSS || code == Code.SESSIONMOVED || code == Code.THROTTLEDOP;
    }

    private boolean hasPatience() {
        Long since = lostAt;
        if (since == null) {
            ClientLog.clear();
            lostAt = System.nanoTime();
        }
        return since == null || System.nanoTime() - since < TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    }

    private <T> void complete(CompletableFuture<Reply<T>> result, Reply<T> reply) {
        if (isRefusal(reply.code())) {
            result.completeExceptionally(refusal());
        } else if (!isLoss(reply.code()) && reply.code() != Code.SESSIONEXPIRED) {
            lostAt = null;
            result.complete(reply);
        } else if (hasPatience()) {
            result.completeExceptionally(new Interruption("the connection to " + this + " was lost"));
        } else {
            result.completeExceptionally(Failure.of("For " + PATIENCE_SECONDS + " s there was no connection to " + this
                    + ": " + ClientLog.reasons("it does not respond") + ". Repeat the copy when it is back."));
        }
    }

    /** The reply to the four-letter word {@code conf}, from the first server that gives one. Empty if none does. */
    String conf() {
        for (String server : address.servers()) {
            int colon = server.lastIndexOf(':');
            try {
                return FourLetterWordMain.send4LetterWord(
                        server.substring(0, colon),
                        Integer.parseInt(server.substring(colon + 1)),
                        "conf",
                        settings.config(),
                        SESSION_TIMEOUT_MS / 3);
            } catch (IOException | X509Exception.SSLContextException away) {
                // Another server has the same settings.
            }
        }
        return "";
    }

    Address address() {
        return address;
    }

    /** {@code source} or {@code target}. */
    String side() {
        return settings.side();
    }

    private String option(String name) {
        return "--" + side() + "-" + name;
    }

    @Override
    public String toString() {
        return "the " + side() + " " + address.connectString();
    }

    /** Does not wait for a server that is away: the session has no ephemeral znodes. */
    @Override
    public void close() {
        Client last = client;
        Thread closing = new Thread(() -> {
            try {
                last.close();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(last.getState().isConnected() ? 2_000 : 1);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
