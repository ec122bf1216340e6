package io.lockservice.client;

import io.lockservice.CellException;
import io.lockservice.UnavailableException;
import io.lockservice.UnknownOutcomeException;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.ApiRequest;
import io.lockservice.client.calls.SessionApi;
import io.lockservice.client.credentials.Renewal;
import io.lockservice.client.engine.CellCall;
import io.lockservice.client.engine.Failover;
import io.lockservice.client.engine.Settings;
import io.lockservice.client.internal.Closing;
import io.lockservice.client.internal.HostLookups;
import io.lockservice.client.internal.Retries;
import io.lockservice.client.internal.dns.DnsFallbackTransport;
import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.client.internal.log.MacDnsWarning;
import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.Observers;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.time.Loop;
import io.lockservice.client.time.ThreadLoop;
import io.lockservice.client.time.VertxLoop;
import io.lockservice.client.time.WatchedLoop;
import io.lockservice.client.transport.Address;
import io.lockservice.client.transport.HttpTransport;
import io.lockservice.client.transport.Lane;
import io.lockservice.client.transport.Response;
import io.lockservice.client.transport.SocketTransport;
import io.lockservice.client.transport.Transport;
import io.lockservice.client.transport.channel.ChannelSettings;
import io.lockservice.client.transport.channel.ChannelTransport;
import io.lockservice.spi.OpenClients;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects an application to a cell. One client per process is enough. It is thread-safe, and only closing it blocks.
 *
 * <p>Methods return a Vert.x {@link Future}. Its handlers must not block. They run on the caller's Vert.x context, or on the client's own
 * thread if the caller has no context. An ordinary thread can wait with {@code future.await()}.
 *
 * <p>If a replica is down or has no leader, an operation is retried at the other replicas, with growing pauses, until its deadline. All
 * attempts of a write carry the same {@code Idempotency-Key}, so that it is executed only once. If an operation fails,
 * {@link CellException#outcomeUnknown()} tells whether it may have been executed.
 *
 * <p>You may close the client and the objects created from it in any order. These include recipes: features built on top of the client,
 * such as elections. If your code hangs while a recipe is closing, the locks stay held until their leases expire.
 *
 * <p>The client's threads are daemon threads, as are the threads that its callbacks start. However, each of the following keeps the JVM
 * alive for as long as {@link #close} would wait:
 *
 * <ul>
 *   <li>a {@code close()} that is finishing in the background;
 *   <li>a leader's callback that has been told to stop.
 * </ul>
 *
 * <p>If such waits follow one another without a gap, the JVM keeps running until you close the client.
 */
public final class LockServiceClient implements AutoCloseable {
    /** How often an idle client wakes up to check its leases, which may have run out while the machine was suspended. */
    private static final long SUSPEND_CHECK_INTERVAL_MS = 250;

    /** The maximum number of concurrent long polls on one WebSocket channel, even if the options allow more. */
    private static final int MAX_WAITS_PER_CHANNEL = 896;

    private static final int IDEMPOTENCY_PREFIX_BYTES = 12;
    private static final int HOSTS_FILE_REFRESH_MS = 1_000;

    /**
     * How long a task may block the client's event loop before Vert.x warns. It is generous, because the first call loads classes, which
     * takes seconds on a busy machine.
     */
    private static final long BLOCKED_LOOP_WARNING_SECONDS = 15;

    private final WatchedLoop loop;
    private final Transport transport;
    private final Settings settings;
    private final Observers observers;
    private final Failover failover;
    private final int maxWaitingCalls;
    private final Supplier<String> host;
    private final Closing closing;
    private final @Nullable Vertx ownedVertx;
    private final @Nullable ThreadLoop ownedThreadLoop;
    private final @Nullable VertxLoop vertxLoop;
    private final List<Session> sessions = new CopyOnWriteArrayList<>();
    private final Set<Future<Session>> openingSessions = new LinkedHashSet<>();
    private final Set<Future<Void>> closingSessions = new LinkedHashSet<>();
    private final Set<Supplier<Future<Void>>> closeHooks = new LinkedHashSet<>();
    private final Map<Class<?>, Object> recipes = new ConcurrentHashMap<>();
    private volatile @Nullable Renewal credentialRenewal;
    private long epoch = -1;
    private long nextLeaseCheckAtNanos;
    private final AtomicReference<@Nullable Promise<Void>> shutdownPromise = new AtomicReference<>();
    private boolean isSuspendCheckScheduled;
    private boolean closed;

    LockServiceClient(
            Loop loop,
            Transport transport,
            ClientOptions options,
            Failover.Randomness randomness,
            @Nullable Vertx ownedVertx) {
        this.loop = new WatchedLoop(loop, this::checkLeases, options.traceparent());
        this.transport = transport;
        this.settings = options.settings();
        this.observers = new Observers();
        this.failover = new Failover(this.loop, transport, settings, randomness, this::recordEpoch, observers);
        this.maxWaitingCalls = Math.min(options.maxWaitingCalls(), MAX_WAITS_PER_CHANNEL);
        this.ownedVertx = ownedVertx;
        this.ownedThreadLoop = loop instanceof ThreadLoop thread ? thread : null;
        this.vertxLoop = loop instanceof VertxLoop ofVertx ? ofVertx : null;
        this.closing = new Closing(
                this.loop,
                failover.retries().operationTimeoutMs(),
                failover.retries().connection()::outageTimeoutMs,
                ownedVertx != null || ownedThreadLoop != null);
        this.host = options.host();
    }

    /** Creates a client with {@link ClientOptions#fromEnvironment}. An application that has a {@code LockService} uses its client instead. */
    public static LockServiceClient connect(String... urls) {
        return connect(ClientOptions.fromEnvironment(urls));
    }

    /**
     * Creates a client with these options. It sends nothing until it is used.
     *
     * @throws IllegalStateException if the class path has a Vert.x, Netty or Jackson that the client cannot use
     */
    public static LockServiceClient connect(ClientOptions options) {
        PlainLog.prepareForExit();
        return timed(() -> Libraries.CLIENT.start(() -> create(options)));
    }

    /**
     * Creates a client with {@code start}, and measures how long that takes. A slow start indicates a slow machine, so
     * the first call then gets more time.
     *
     * <p>@hidden
     */
    public static LockServiceClient timed(Supplier<LockServiceClient> start) {
        long startNanos = System.nanoTime();
        LockServiceClient client = start.get();
        client.retries().connection().recordStartupTime(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        return client;
    }

    /**
     * Creates a lightweight client for {@code lockctl}. It starts faster, because it uses plain sockets instead of a Vert.x event loop and
     * WebSocket channels: with Vert.x, a short command needs 20 to 40 % more CPU time, even with an AOT cache. It does not limit its
     * connections.
     *
     * @hidden
     */
    public static LockServiceClient connectForFewCalls(ClientOptions options) {
        Loop loop = new ThreadLoop(System::nanoTime, System::currentTimeMillis);
        Transport transport = new SocketTransport(options.tls(), options.httpConnectTimeoutMs());
        LockServiceClient client = new LockServiceClient(loop, transport, options, newRandomness(), null);
        if (!options.credentialFiles().isEmpty()) {
            client.credentialRenewal = Renewal.begin(options.credentialFiles());
        }
        return client;
    }

    private static LockServiceClient create(ClientOptions options) {
        Vertx ownedVertx =
                options.vertx() == null ? MacDnsWarning.hiddenDuring(LockServiceClient::createOwnVertx) : null;
        Vertx vertx = options.vertx() == null ? ownedVertx : options.vertx();
        if (vertx == null) {
            throw new IllegalStateException("no Vert.x");
        }
        VertxLoop loop = new VertxLoop(vertx, System::nanoTime, System::currentTimeMillis);
        LockServiceClient client = new LockServiceClient(
                loop, createTransport(vertx, loop, options), options, newRandomness(), ownedVertx);
        if (!options.credentialFiles().isEmpty()) {
            client.credentialRenewal = Renewal.begin(vertx, options.credentialFiles());
        }
        if (OpenClients.isRecording()) {
            new TestAccess(client).publish(client.settings.addresses());
        }
        return client;
    }

    private static Transport createTransport(Vertx vertx, VertxLoop loop, ClientOptions options) {
        HttpTransport http = new HttpTransport(
                vertx,
                options.tls(),
                options.httpConnectTimeoutMs(),
                Map.of(
                        Lane.KEEP_ALIVE, options.maxWaitingCalls(),
                        Lane.CALL, options.maxConnections(),
                        Lane.WAIT, options.maxWaitingCalls()));
        ChannelSettings settings = new ChannelSettings(
                options.connectTimeoutMs(),
                options.settings().attemptTimeoutMs(),
                options.maxWaitingCalls(),
                options.settings().token(),
                options.tls(),
                options.settings().operationTimeoutMs());
        Transport byName = options.channel() ? new ChannelTransport(vertx, loop, settings, http) : http;
        HostLookups hosts = new HostLookups(
                InetAddress::getAllByName,
                work -> Thread.ofPlatform().name("lockservice-lookup").daemon().start(work),
                () -> {});
        return new DnsFallbackTransport(loop, byName, http, hosts);
    }

    /**
     * Opens a session and keeps it alive. The client measures the initial lease from just before its first attempt, so the lease ends in
     * the client before it ends in the cell.
     *
     * @return the open session. Fails with a {@link CellException}
     */
    public Future<Session> openSession(SessionOptions sessionOptions) {
        return loop.call(() -> {
            if (closed) {
                return Future.failedFuture(Loop.closed(null));
            }
            ApiCall<SessionApi.Opened> open = sessionOptions.toOpenSessionCall(host.get());
            Future<Session> opening = failover.start(open.operation())
                    .future()
                    .map(result -> startSession(sessionOptions, open.read(result.response()), result.firstSentNanos()));
            openingSessions.add(opening);
            opening.onComplete(_ -> openingSessions.remove(opening));
            return opening;
        });
    }

    /**
     * Executes an operation that needs no session. The returned future fails with:
     *
     * <ul>
     *   <li>{@link CellException} if the cell rejects the operation;
     *   <li>{@link UnavailableException} if nothing was executed before the deadline;
     *   <li>{@link UnknownOutcomeException} if a write may have been executed.
     * </ul>
     *
     * @return the cell's response
     */
    public Future<Response> execute(Operation operation) {
        return execute(operation.request());
    }

    /**
     * Executes a request of the client's own classes.
     *
     * @hidden
     */
    public Future<Response> execute(ApiRequest request) {
        return begin(request).future();
    }

    /** Does the same as {@link #execute(Operation)}, but the call can be cancelled. */
    public Pending<Response> begin(Operation operation) {
        return begin(operation.request());
    }

    /**
     * Starts a request of the client's own classes.
     *
     * @hidden
     */
    public Pending<Response> begin(ApiRequest operation) {
        return begin(operation, null);
    }

    /**
     * Does the same as {@link #begin(ApiRequest)}. If the replica pushes interim responses over the WebSocket channel before its
     * final response, {@code interim} gets them on the client's loop.
     *
     * <p>@hidden
     */
    public Pending<Response> begin(ApiRequest operation, @Nullable Consumer<Response> interim) {
        CellCall<Response> call = failover.newCall(operation, response -> response);
        call.onInterim(interim);
        return start(call);
    }

    /** Starts a call of this client or of one of its sessions. */
    <T> Pending<T> start(CellCall<T> call) {
        return new Pending<>(loop.start(call), call::cancel);
    }

    /**
     * Sends {@code call} like {@link #begin(ApiRequest)}, and decodes the response into the call's result type.
     *
     * @hidden
     */
    public <T> Pending<T> call(ApiCall<T> call) {
        return start(failover.newCall(call.operation(), call.reader()));
    }

    /**
     * Sends a long poll like {@link #call}, but retries it as {@code immediate}. A retry that waited again could exceed the timeout.
     *
     * @hidden
     */
    public <T> Pending<T> poll(ApiCall<T> call, ApiRequest immediate) {
        CellCall<T> poll = failover.newCall(call.operation(), call.reader());
        poll.resendAs(immediate, _ -> {});
        return start(poll);
    }

    /** Returns a new, globally unique idempotency key. Use it if you retry a write yourself, so that the cell can detect duplicates. */
    public String newIdempotencyKey() {
        return failover.nextKey();
    }

    /**
     * Returns the id of this client's cell. Unless set with {@link ClientOptions#cellId}, the id is empty until the client learns it from a
     * response. It stays empty if the cell has no id.
     */
    public String cellId() {
        return failover.cellId();
    }

    /**
     * Returns this client's event loop. It is meant for recipes: features built on top of the client, such as elections.
     *
     * @hidden
     */
    public Loop loop() {
        return loop;
    }

    /**
     * Returns the retry policy for elections and other recipes built on this client.
     *
     * @hidden
     */
    public Retries retries() {
        return failover.retries();
    }

    /**
     * Returns by how many percent the cell's clock may be faster than this client's.
     *
     * <p>@hidden
     */
    public int driftPercent() {
        return settings.driftPercent();
    }

    /**
     * Returns whether the client is below its limit of waiting calls, so that another long poll would be sent at once. Call this on the
     * {@link #loop}.
     *
     * @hidden
     */
    public boolean hasRoomToWait() {
        return failover.waits() < maxWaitingCalls;
    }

    /**
     * Returns the ids of the replicas' data directories (incarnations) that this client has seen, including those of former replicas.
     * Callers use them to detect that the cell was replaced. Thread-safe.
     *
     * @hidden
     */
    public Set<String> memberDataIds() {
        return failover.memberDataIds();
    }

    /**
     * Returns the helper that elections and other recipes use to implement {@code close()}. The helper starts the recipe's shutdown and, if
     * the calling thread may block, waits for the shutdown to finish.
     *
     * @hidden
     */
    public Closing closing() {
        return closing;
    }

    /**
     * Returns the addresses of the replicas that this client has discovered and reached, apart from the configured ones. Thread-safe.
     *
     * @hidden
     */
    public List<Address> learnedAddresses() {
        return failover.learnedAddresses();
    }

    /**
     * The observers of this client's operations, sessions and locks, for metrics for example. Thread-safe.
     *
     * @hidden
     */
    public Observers observers() {
        return observers;
    }

    /** The sessions that are open now. Thread-safe. */
    public List<Session> sessions() {
        return List.copyOf(sessions);
    }

    /**
     * Returns this client's single instance of {@code type}, and creates it with {@code factory} on first use. Recipes (features built on
     * top of the client) use this to store per-client state. Thread-safe.
     *
     * @hidden
     */
    public <T> T recipe(Class<T> type, Function<LockServiceClient, T> factory) {
        return type.cast(recipes.computeIfAbsent(type, _ -> factory.apply(this)));
    }

    /**
     * Adds an action to run when this client is closed, before its sessions are closed, so that a recipe can shut down cleanly.
     *
     * @hidden
     */
    public void addCloser(Supplier<Future<Void>> closer) {
        loop.execute(() -> closeHooks.add(closer));
    }

    /** Removes an action that {@link #addCloser} added. */
    public void removeCloser(Supplier<Future<Void>> closer) {
        loop.execute(() -> closeHooks.remove(closer));
    }

    /**
     * Closes this client in three steps.
     *
     * <ol>
     *   <li>Elections and other recipes stop. Leaders, and other threads that hold a {@code ThreadLock}, are notified and given time to
     *       finish.
     *   <li>All sessions are closed, which releases their locks at once. If a leader or holder has not finished in time, its session is
     *       left to expire instead.
     *   <li>The connections are closed, and any of this client's futures that are still pending fail.
     * </ol>
     *
     * @return completes when everything is closed
     */
    public Future<Void> shutdown() {
        Context caller = Vertx.currentContext();
        if (caller == null || caller.owner().equals(ownedVertx)) {
            // Do not complete on the client's own context, because that context ends with the client.
            return startShutdown();
        }
        Promise<Void> callerPromise = Promise.promise();
        startShutdown().onComplete(result -> {
            try {
                caller.runOnContext(_ -> callerPromise.handle(result));
            } catch (RejectedExecutionException vertxIsClosed) {
                callerPromise.handle(result);
            }
        });
        return callerPromise.future();
    }

    private Future<Void> startShutdown() {
        Promise<Void> newPromise = Promise.promise();
        Promise<Void> first = shutdownPromise.compareAndExchange(null, newPromise);
        if (first != null) {
            return first.future();
        }
        closing.setClosingThread(Thread.currentThread());
        // Pass a method reference rather than the promise, so that this class still loads under Vert.x 4 and can report
        // that version as unsupported. The overload that takes a promise uses a type that only Vert.x 5 has.
        loop.execute(() -> closeGracefully().onComplete(newPromise::handle));
        return newPromise.future();
    }

    /**
     * Checks that this client is open. Long-running recipes, such as elections, call this so that they do not start on a closed client.
     *
     * @throws CellException with the code {@code closed} if this client is closed or is being closed
     * @hidden
     */
    public void checkOpen() {
        if (shutdownPromise.get() != null) {
            throw Loop.closed(null);
        }
    }

    private Future<Void> closeGracefully() {
        return Future.succeededFuture().compose(_ -> {
            closed = true;
            Future<?> first = Future.join(List.copyOf(closeHooks).stream()
                    .map(closer -> UserCode.future(closer::get))
                    .toList());
            long leftMs = 0;
            for (Session session : sessions) {
                if (session.hasUnfinishedWork()) {
                    // After its wait for the work, a recipe releases the locks that are not in use.
                    long workMs = Math.max(settings.operationTimeoutMs(), closing.workLeftMs());
                    leftMs = Math.max(leftMs, workMs + retries().connection().outageTimeoutMs());
                } else {
                    session.stopRenewal();
                }
                leftMs = Math.max(leftMs, session.remainingMs());
            }
            // Limit the wait for the close hooks: they depend on application code, which may stop late or never. Once
            // the leases have run out, the locks are free anyway.
            Future<Void> sessionsClosed = loop.within(leftMs, first).transform(_ -> closeSessions());
            return Future.join(first, sessionsClosed).transform(_ -> closeConnections());
        });
    }

    private Future<Void> closeSessions() {
        // Wait for the sessions that are still being opened, and close them too. Otherwise they would stay in the cell
        // until their leases end.
        return Future.join(List.copyOf(openingSessions)).transform(_ -> {
            List.copyOf(sessions).forEach(Session::shutdown);
            return Future.join(List.copyOf(closingSessions)).mapEmpty();
        });
    }

    private Future<Void> closeConnections() {
        // Stop reloading the credentials only now, because closing the sessions may have needed a new token.
        Renewal runningRenewal = credentialRenewal;
        if (runningRenewal != null) {
            runningRenewal.stop();
        }
        failover.close();
        return loop.endCalls().transform(_ -> transport.close()).transform(_ -> closeLoop());
    }

    private Future<Void> closeLoop() {
        if (vertxLoop != null) {
            vertxLoop.keepNoIdleThreads();
        }
        if (ownedThreadLoop != null) {
            return ownedThreadLoop.close();
        }
        return ownedVertx == null ? Future.succeededFuture() : ownedVertx.close();
    }

    /**
     * Starts {@link #shutdown}, and waits for it to complete: up to the operation timeout, or as long as leaders and holders may take to
     * stop. If called on an event loop or in a callback from this client, it starts the shutdown and returns at once.
     */
    @Override
    public void close() {
        awaitEnd(startShutdown().toCompletionStage().toCompletableFuture());
    }

    /**
     * Does the same as {@link #close}, but keeps this client open until {@code first} has completed. {@code first}
     * starts on the event loop.
     *
     * <p>@hidden
     */
    public void closeAfter(Supplier<Future<Void>> first) {
        awaitEnd(closing.begin(() -> first.get().transform(_ -> startShutdown())));
    }

    private void awaitEnd(CompletableFuture<Void> end) {
        if (!closing.await(end, !UserCode.isCaller())) {
            // Sessions that could not be closed end when their leases do.
            PlainLog.of(LockServiceClient.class).log(System.Logger.Level.DEBUG, "the client did not close in order");
        } else if (vertxLoop != null && end.isDone() && !UserCode.isCaller() && !Closing.isOnEventLoop()) {
            vertxLoop.awaitThreads();
        }
    }

    /** Makes this client's shutdown wait for a session that is closing. {@code end} completes when the session is closed. */
    void trackClosingSession(Future<Void> end) {
        closingSessions.add(end);
        end.onComplete(_ -> closingSessions.remove(end));
    }

    Failover failover() {
        return failover;
    }

    void onSessionEnded(Session session, boolean closedHere) {
        sessions.remove(session);
        observers.tell(observer -> observer.sessionEnded(closedHere));
    }

    private Session startSession(SessionOptions sessionOptions, SessionApi.Opened opened, long firstSentNanos) {
        followLeader(opened.leader().url());
        Session session = new Session(this, settings.driftPercent(), sessionOptions, opened, firstSentNanos);
        sessions.add(session);
        scheduleLeaseCheck(session.safeUntilNanos());
        scheduleSuspendCheck();
        session.begin();
        return session;
    }

    /** Makes sure that the sessions' leases are checked no later than when {@link Loop#elapsedNanos} reaches {@code nanos}. */
    void scheduleLeaseCheck(long nanos) {
        nextLeaseCheckAtNanos =
                sessions.size() == 1 || nanos - nextLeaseCheckAtNanos < 0 ? nanos : nextLeaseCheckAtNanos;
    }

    /**
     * Checks the sessions' leases if one may have run out. This runs before each task, so that an expiry is noticed before anything else
     * happens.
     */
    private void checkLeases() {
        if (sessions.isEmpty() || loop.elapsedNanos() - nextLeaseCheckAtNanos < 0) {
            return;
        }
        long nextNanos = Long.MAX_VALUE;
        long nowNanos = loop.elapsedNanos();
        for (Session session : sessions) {
            session.checkLease();
            long leftNanos = session.safeUntilNanos() - nowNanos;
            nextNanos = leftNanos > 0 ? Math.min(nextNanos, leftNanos) : nextNanos;
        }
        nextLeaseCheckAtNanos = nowNanos + Math.min(nextNanos, Long.MAX_VALUE / 2);
    }

    private void scheduleSuspendCheck() {
        if (!isSuspendCheckScheduled && !sessions.isEmpty()) {
            isSuspendCheckScheduled = true;
            loop.after(SUSPEND_CHECK_INTERVAL_MS, () -> {
                isSuspendCheckScheduled = false;
                scheduleSuspendCheck();
            });
        }
    }

    /** Records the epoch of a response. A higher epoch than before means that the leader has changed. */
    private void recordEpoch(long seen) {
        if (epoch >= 0 && seen > epoch) {
            failover.leaderChanged();
        }
        epoch = Math.max(epoch, seen);
    }

    private void followLeader(String url) {
        try {
            if (!url.isEmpty()) {
                failover.leader(Address.parse(url));
            }
        } catch (IllegalArgumentException e) {
            PlainLog.of(LockServiceClient.class)
                    .log(
                            System.Logger.Level.WARNING,
                            "cannot use the leader's address that the cell reported: " + e.getMessage());
        }
    }

    private static Failover.Randomness newRandomness() {
        byte[] bytes = new byte[IDEMPOTENCY_PREFIX_BYTES];
        new SecureRandom().nextBytes(bytes);
        return new Failover.Randomness(
                new Random(), Base64.getUrlEncoder().withoutPadding().encodeToString(bytes) + ".");
    }

    /** Creates a small Vert.x instance with daemon threads. It does not cache host names, because replicas may move to other addresses. */
    private static Vertx createOwnVertx() {
        return Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(2)
                .setUseDaemonThread(true)
                // Turn off Vert.x's lookup of files on the class path, which needs a temporary directory.
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false))
                .setMaxEventLoopExecuteTime(BLOCKED_LOOP_WARNING_SECONDS)
                .setMaxEventLoopExecuteTimeUnit(TimeUnit.SECONDS)
                .setAddressResolverOptions(new AddressResolverOptions()
                        .setCacheMaxTimeToLive(0)
                        .setHostsRefreshPeriod(HOSTS_FILE_REFRESH_MS)));
    }
}
