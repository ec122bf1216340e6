package io.lockservice.client.service;

import io.lockservice.AsyncLockService;
import io.lockservice.CellFile;
import io.lockservice.CellObserver;
import io.lockservice.CellTransaction;
import io.lockservice.ElectionCandidate;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.InstanceOption;
import io.lockservice.JobWork;
import io.lockservice.Leader;
import io.lockservice.LeaderWork;
import io.lockservice.Listener;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Shards;
import io.lockservice.Subscription;
import io.lockservice.Tick;
import io.lockservice.WriteOption;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.lock.EscapedName;
import io.lockservice.client.internal.lock.ThreadTransactions;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link LockService} by running each call on the client's event loop and blocking until it completes. {@link Locks},
 * {@link Files} and {@link Services} implement the operations.
 */
final class BlockingService implements LockService {
    private final Calls calls;
    private final SessionKeeper sessions;
    private final Locks locks;
    private final Files files;
    private final Services services;
    private final boolean ownsClient;
    private final Supplier<Future<Void>> closer = this::onClientClose;

    private final ThreadTransactions transactions;

    /** The result of the shutdown, or null before it starts. This field is used only on the event loop. */
    private @Nullable Future<Void> closed;

    BlockingService(Calls calls, SessionOptions options, boolean ownsClient) {
        LockServiceClient client = calls.client;
        client.checkOpen();
        this.calls = calls;
        this.sessions = new SessionKeeper(client, options);
        this.locks = new Locks(calls, sessions);

        this.transactions = ThreadTransactions.of(client);
        this.files = new Files(calls, sessions);
        this.services = new Services(calls, options);
        this.ownsClient = ownsClient;
        client.addCloser(closer);
    }

    @Override
    public Hold lock(String name, LockOption... options) throws InterruptedException {
        return acquire(name, null, List.of(options));
    }

    @Override
    public Hold tryLock(String name, Duration wait, LockOption... options) throws InterruptedException {
        return acquire(name, Objects.requireNonNull(wait), List.of(options));
    }

    private Hold acquire(String name, @Nullable Duration wait, List<LockOption> options) throws InterruptedException {
        Thread thread = Thread.currentThread();
        return acquireInCurrentTransaction(
                List.of(name),
                HoldSettings.of(options, HoldSettings.Use.BLOCKING),
                (_, settings) -> calls.awaitResource(
                        wait == null ? "lock" : "tryLock", name, () -> locks.lock(thread, name, wait, settings)));
    }

    @Override
    public Hold lockAll(Collection<String> names, LockOption... options) throws InterruptedException {
        return acquireAll(List.copyOf(names), null, List.of(options));
    }

    @Override
    public Hold tryLockAll(Collection<String> names, Duration wait, LockOption... options) throws InterruptedException {
        return acquireAll(List.copyOf(names), Objects.requireNonNull(wait), List.of(options));
    }

    private Hold acquireAll(List<String> names, @Nullable Duration wait, List<LockOption> options)
            throws InterruptedException {
        Thread thread = Thread.currentThread();
        return acquireInCurrentTransaction(
                names,
                HoldSettings.of(options, HoldSettings.Use.SEVERAL),
                (missing, settings) -> calls.awaitResource(
                        wait == null ? "lockAll" : "tryLockAll",
                        String.join(", ", missing),
                        () -> locks.lockAll(thread, missing, wait, settings)));
    }

    private Hold acquireInCurrentTransaction(
            List<String> names, HoldSettings settings, HoldInTransaction.Acquisition acquisition)
            throws InterruptedException {
        ThreadTransactions.Transaction transaction = transactions.current();
        return transaction == null
                ? acquisition.acquire(names, settings)
                : HoldInTransaction.acquire(calls, transaction, names, settings, acquisition);
    }

    @Override
    public <E extends Exception> void elect(String name, LeaderWork<E> work, LockOption... options)
            throws InterruptedException {
        Candidacy candidacy =
                new Candidacy(locks, name, work, HoldSettings.of(List.of(options), HoldSettings.Use.ELECTION));
        try {
            calls.awaitResource("elect", name, candidacy::begin);
        } catch (InterruptedException e) {
            // Wait for the callback to return, because the caller may next close resources that the callback uses.
            calls.client.closing().closeAfterWork("the candidacy for " + name, candidacy::end);
            throw e;
        }
    }

    @Override
    public boolean once(String name, Tick tick, JobWork work, LockOption... options) throws InterruptedException {
        if (transactions.current() != null) {
            throw new IllegalStateException(
                    "the job " + name
                            + " would be recorded before this thread's transaction commits; begin the transaction inside the job");
        }
        return new JobRuns(locks, name, tick, work, List.of(options)).complete();
    }

    @Override
    public Shards ownShards(String directory, int count, Shards.Work work, LockOption... options)
            throws InterruptedException {
        List<LockOption> all = List.of(options);
        return calls.awaitResource(
                "ownShards",
                directory,
                () -> new ClientShards(locks, services.sessions(), directory, count, work, all).begin());
    }

    @Override
    public Optional<Leader> leader(String name) throws InterruptedException {
        return calls.await("leader", name, () -> ElectionQueries.leader(calls, name));
    }

    @Override
    public List<ElectionCandidate> candidates(String name) throws InterruptedException {
        return calls.await("candidates", name, () -> ElectionQueries.candidates(calls, name));
    }

    @Override
    public Subscription watchLeader(String name, Listener<Optional<Leader>> listener) throws InterruptedException {
        return calls.awaitResource("watchLeader", name, () -> new LeaderWatch(calls, name, listener).begin());
    }

    @Override
    public Optional<CellFile> read(String name) throws InterruptedException {
        return calls.await("read", name, () -> files.read(calls.fullName(name)));
    }

    @Override
    public String write(String name, byte[] content, WriteOption... options) throws InterruptedException {
        Buffer copy = Buffer.buffer(content);
        return calls.await("write", name, () -> files.write(calls.fullName(name), copy, List.of(options)));
    }

    @Override
    public List<String> list(String directory) throws InterruptedException {
        return calls.await("list", directory, () -> files.list(calls.fullName(directory)));
    }

    @Override
    public boolean delete(String name, WriteOption... options) throws InterruptedException {
        return calls.await("delete", name, () -> files.delete(calls.fullName(name), List.of(options)));
    }

    @Override
    public CellTransaction transaction() {
        return new ClientTransaction(calls);
    }

    @Override
    public Subscription watch(String name, Listener<Optional<CellFile>> listener) throws InterruptedException {
        return calls.awaitResource("watch", name, () -> files.watch(calls.fullName(name), listener));
    }

    @Override
    public Subscription watchDirectory(String directory, Listener<SortedMap<String, CellFile>> listener)
            throws InterruptedException {
        return calls.awaitResource(
                "watchDirectory", directory, () -> files.watchDirectory(calls.fullName(directory), listener));
    }

    @Override
    public Registration register(String service, Endpoint endpoint) throws InterruptedException {
        return register(service, endpoint, new InstanceOption[0]);
    }

    @Override
    public Registration register(String service, Endpoint endpoint, InstanceOption... options)
            throws InterruptedException {
        List<InstanceOption> all = List.of(options);
        return calls.awaitResource("register", service, () -> services.register(service, endpoint, all));
    }

    @Override
    public List<Endpoint> resolve(String service, String... tags) throws InterruptedException {
        return calls.await("resolve", service, () -> services.resolve(service, List.of(tags)));
    }

    @Override
    public Subscription follow(String service, Listener<List<Endpoint>> listener, String... tags)
            throws InterruptedException {
        return calls.awaitResource("follow", service, () -> services.follow(service, listener, List.of(tags)));
    }

    @Override
    public String request(String method, String path, String json, WriteOption... options) throws InterruptedException {
        return calls.await("request", "", () -> files.request(method, path, json, List.of(options)));
    }

    @Override
    public Subscription observe(CellObserver observer) {
        return calls.observers.add(calls, observer);
    }

    @Override
    public AsyncLockService async() {
        return new AsyncService(calls, locks, files, services);
    }

    @Override
    public String nameOf(String directory, String key) {
        return EscapedName.in(calls.fullName(directory).replaceFirst("/$", ""), key);
    }

    @Override
    public void close() {
        Thread caller = Thread.currentThread();
        if (ownsClient) {
            calls.client.closeAfter(() -> shutdown(caller));
        } else {
            calls.client.closing().closeWithCallbacks("the locks and registrations", () -> shutdown(caller));
        }
    }

    private Future<Void> onClientClose() {
        return shutdown(calls.client.closing().closingThread());
    }

    private Future<Void> shutdown(@Nullable Thread caller) {
        if (closed == null) {
            closed = calls.lifecycle.close(sessions, caller).onComplete(_ -> calls.client.removeCloser(closer));
        }
        return closed;
    }
}
