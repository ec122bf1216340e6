package io.lockservice.client.service;

import io.lockservice.AsyncLockService;
import io.lockservice.CellFile;
import io.lockservice.CellTransaction;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.Leader;
import io.lockservice.LeaderWork;
import io.lockservice.Listener;
import io.lockservice.LockOption;
import io.lockservice.LockService;
import io.lockservice.Registration;
import io.lockservice.Subscription;
import io.lockservice.WriteOption;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.internal.session.SessionKeeper;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls that block. {@link Locks}, {@link Files} and {@link Services} do the work. */
final class BlockingService implements LockService {
    private final Calls calls;
    private final SessionKeeper sessions;
    private final Locks locks;
    private final Files files;
    private final Services services;
    private final boolean ownsClient;
    private final Supplier<Future<Void>> closer = this::clientCloses;

    /** The holds that threads have waited for, until they are closed or lost. Confined to the loop. */
    private final Map<Taken, Hold> taken = new HashMap<>();

    private record Taken(Thread thread, String name) {}

    BlockingService(LockServiceClient client, SessionOptions options, boolean ownsClient) {
        client.checkOpen();
        this.calls = new Calls(client);
        this.sessions = new SessionKeeper(client, options);
        this.locks = new Locks(calls, sessions);
        this.files = new Files(calls, sessions);
        this.services = new Services(calls, options);
        this.ownsClient = ownsClient;
        client.addCloser(closer);
    }

    @Override
    public Hold lock(String name, LockOption... options) throws InterruptedException {
        return take(name, null, List.of(options));
    }

    @Override
    public Hold tryLock(String name, Duration wait, LockOption... options) throws InterruptedException {
        return take(name, Objects.requireNonNull(wait), List.of(options));
    }

    private Hold take(String name, @Nullable Duration wait, List<LockOption> options) throws InterruptedException {
        Taken key = new Taken(Thread.currentThread(), name);
        return calls.await(() -> {
            // On the loop, a hold that an interrupt has discarded is closed by now.
            Hold earlier = taken.get(key);
            if (wait == null && earlier != null && earlier.isHeld()) {
                throw new LockServiceException(
                        ProblemCode.DEADLOCK.label(),
                        "this thread holds " + name + " already, and would wait for itself: locks are not reentrant");
            }
            return locks.lock(name, wait, options).map(hold -> {
                taken.put(key, hold);
                hold.takenBy(key.thread());
                hold.atEnd(() -> taken.remove(key, hold));
                return hold;
            });
        });
    }

    @Override
    public <E extends Exception> void elect(String name, LeaderWork<E> work, LockOption... options)
            throws InterruptedException {
        Candidacy candidacy = new Candidacy(locks, name, work, List.of(options));
        try {
            calls.await(candidacy::begin);
        } catch (InterruptedException e) {
            // The caller may go on to close what the work uses.
            calls.client.closing().close("the candidacy for " + name, candidacy::end);
            throw e;
        }
    }

    @Override
    public Optional<Leader> leader(String name) throws InterruptedException {
        return calls.await(() -> locks.leader(name));
    }

    @Override
    public Optional<CellFile> read(String name) throws InterruptedException {
        return calls.await(() -> files.read(name));
    }

    @Override
    public String write(String name, byte[] content, WriteOption... options) throws InterruptedException {
        byte[] copy = content.clone();
        return calls.await(() -> files.write(name, copy, List.of(options)));
    }

    @Override
    public List<String> list(String directory) throws InterruptedException {
        return calls.await(() -> files.list(directory));
    }

    @Override
    public boolean delete(String name, WriteOption... options) throws InterruptedException {
        return calls.await(() -> files.delete(name, List.of(options)));
    }

    @Override
    public CellTransaction transaction() {
        return new ClientTransaction(calls);
    }

    @Override
    public Subscription watch(String name, Listener<Optional<CellFile>> listener) throws InterruptedException {
        return calls.await(() -> files.watch(name, listener));
    }

    @Override
    public Registration register(String service, Endpoint endpoint) throws InterruptedException {
        return calls.await(() -> services.register(service, endpoint));
    }

    @Override
    public List<Endpoint> resolve(String service, String... tags) throws InterruptedException {
        return calls.await(() -> services.resolve(service, List.of(tags)));
    }

    @Override
    public Subscription follow(String service, Listener<List<Endpoint>> listener, String... tags)
            throws InterruptedException {
        return calls.await(() -> services.follow(service, listener, List.of(tags)));
    }

    @Override
    public String request(String method, String path, String json, WriteOption... options) throws InterruptedException {
        return calls.await(() -> files.request(method, path, json, List.of(options)));
    }

    @Override
    public AsyncLockService async() {
        return new AsyncService(calls, locks, files, services);
    }

    @Override
    public void close() {
        if (ownsClient) {
            calls.client.close();
        } else {
            Thread caller = Thread.currentThread();
            calls.client.closing().closeWithCallbacks("the locks and registrations", () -> shutdown(caller));
        }
    }

    private Future<Void> clientCloses() {
        return shutdown(calls.client.closing().closerOfClient());
    }

    private Future<Void> shutdown(@Nullable Thread caller) {
        Future<Void> stopped = calls.loop.within(calls.client.retries().operationTimeoutMs(), calls.endAll(caller));
        // Until the work has stopped, a client that closes has to wait, or the leases would run out under it.
        return Future.join(sessions.closeWhen(stopped), stopped)
                .<Void>mapEmpty()
                .onComplete(ignored -> calls.client.removeCloser(closer));
    }
}
