package io.lockservice.client.service;

import io.lockservice.AsyncLockService;
import io.lockservice.CellFile;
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
import io.lockservice.client.internal.log.PlainLog;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls with futures. Each copies its arrays at once, because the caller may change them before the loop reads them. */
record AsyncService(Calls calls, Locks locks, Files files, Services services) implements AsyncLockService {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    @Override
    public CompletableFuture<Hold> requestLock(String name, LockOption... options) {
        List<LockOption> all = List.of(options);
        return calls.futureResource(() -> locks.lock(name, null, all).map(hold -> hold));
    }

    @Override
    public CompletableFuture<Hold> requestLock(String name, Duration wait, LockOption... options) {
        List<LockOption> all = List.of(options);
        return calls.futureResource(
                () -> locks.lock(name, Objects.requireNonNull(wait), all).map(hold -> hold));
    }

    @Override
    public CompletableFuture<Void> startCandidacy(String name, LeaderWork<?> work, LockOption... options) {
        List<LockOption> all = List.of(options);
        CompletableFuture<Void> ended = calls.futureResource(() -> new Candidacy(locks, name, work, all).begin());
        // Programs often drop this future.
        CompletableFuture<Void> unused = ended.whenComplete((done, failure) -> {
            if (failure != null && !ended.isCancelled()) {
                LOG.log(System.Logger.Level.ERROR, "this program is no longer a candidate for " + name, failure);
            }
        });
        return ended;
    }

    @Override
    public CompletableFuture<Optional<Leader>> leader(String name) {
        return calls.future(() -> locks.leader(name));
    }

    @Override
    public CompletableFuture<Optional<CellFile>> read(String name) {
        return calls.future(() -> files.read(name));
    }

    @Override
    public CompletableFuture<String> write(String name, byte[] content, WriteOption... options) {
        byte[] copy = content.clone();
        List<WriteOption> all = List.of(options);
        return calls.future(() -> files.write(name, copy, all));
    }

    @Override
    public CompletableFuture<List<String>> list(String directory) {
        return calls.future(() -> files.list(directory));
    }

    @Override
    public CompletableFuture<Boolean> delete(String name, WriteOption... options) {
        List<WriteOption> all = List.of(options);
        return calls.future(() -> files.delete(name, all));
    }

    @Override
    public CompletableFuture<Subscription> watch(String name, Listener<Optional<CellFile>> listener) {
        return calls.futureResource(() -> files.watch(name, listener));
    }

    @Override
    public CompletableFuture<Registration> register(String service, Endpoint endpoint) {
        return calls.futureResource(() -> services.register(service, endpoint));
    }

    @Override
    public CompletableFuture<List<Endpoint>> resolve(String service, String... tags) {
        List<String> all = List.of(tags);
        return calls.future(() -> services.resolve(service, all));
    }

    @Override
    public CompletableFuture<Subscription> follow(String service, Listener<List<Endpoint>> listener, String... tags) {
        List<String> all = List.of(tags);
        return calls.futureResource(() -> services.follow(service, listener, all));
    }

    @Override
    public CompletableFuture<String> request(String method, String path, String json, WriteOption... options) {
        List<WriteOption> all = List.of(options);
        return calls.future(() -> files.request(method, path, json, all));
    }
}
