package io.lockservice.client.service;

import io.lockservice.AsyncLockService;
import io.lockservice.CellFile;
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
import io.lockservice.client.internal.log.PlainLog;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link AsyncLockService} by running each call on the client's event loop. Each method copies its array arguments first,
 * because the caller may modify them before the event loop reads them.
 */
record AsyncService(Calls calls, Locks locks, Files files, Services services) implements AsyncLockService {
    private static final System.Logger LOG = PlainLog.of(LockService.class);

    @Override
    public CompletableFuture<Hold> requestLock(String name, LockOption... options) {
        List<LockOption> all = List.of(options);
        return calls.futureResource(
                "lock", name, () -> locks.lock(null, name, null, HoldSettings.of(all, HoldSettings.Use.FUTURE)));
    }

    @Override
    public CompletableFuture<Hold> requestLock(String name, Duration wait, LockOption... options) {
        List<LockOption> all = List.of(options);
        return calls.futureResource(
                "tryLock",
                name,
                () -> locks.lock(
                        null, name, Objects.requireNonNull(wait), HoldSettings.of(all, HoldSettings.Use.FUTURE)));
    }

    @Override
    public CompletableFuture<Hold> requestLocks(Collection<String> names, LockOption... options) {
        return acquireAll(List.copyOf(names), null, List.of(options));
    }

    @Override
    public CompletableFuture<Hold> requestLocks(Collection<String> names, Duration wait, LockOption... options) {
        return acquireAll(List.copyOf(names), Objects.requireNonNull(wait), List.of(options));
    }

    private CompletableFuture<Hold> acquireAll(List<String> names, @Nullable Duration wait, List<LockOption> options) {
        return calls.futureResource(
                wait == null ? "lockAll" : "tryLockAll",
                String.join(", ", names),
                () -> locks.lockAll(null, names, wait, HoldSettings.of(options, HoldSettings.Use.FUTURE_OF_SEVERAL)));
    }

    @Override
    public CompletableFuture<Void> startCandidacy(String name, LeaderWork<?> work, LockOption... options) {
        List<LockOption> all = List.of(options);
        CompletableFuture<Void> ended = calls.futureResource(
                "elect",
                name,
                () -> new Candidacy(locks, name, work, HoldSettings.of(all, HoldSettings.Use.ELECTION)).begin());
        // Log the failure, because applications often ignore this future.
        var _ = ended.whenComplete((_, failure) -> {
            if (failure != null && !ended.isCancelled()) {
                LOG.log(System.Logger.Level.ERROR, "this client is no longer a candidate for " + name, failure);
            }
        });
        return ended;
    }

    @Override
    public CompletableFuture<Boolean> requestOnce(String name, Tick tick, JobWork work, LockOption... options) {
        try {
            return new JobRuns(locks, name, tick, work, List.of(options)).completeInBackground();
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    @Override
    public CompletableFuture<Shards> ownShards(String directory, int count, Shards.Work work, LockOption... options) {
        List<LockOption> all = List.of(options);
        return calls.futureResource(
                "ownShards",
                directory,
                () -> new ClientShards(locks, services.sessions(), directory, count, work, all).begin());
    }

    @Override
    public CompletableFuture<Optional<Leader>> leader(String name) {
        return calls.future("leader", name, () -> ElectionQueries.leader(calls, name));
    }

    @Override
    public CompletableFuture<List<ElectionCandidate>> candidates(String name) {
        return calls.future("candidates", name, () -> ElectionQueries.candidates(calls, name));
    }

    @Override
    public CompletableFuture<Subscription> watchLeader(String name, Listener<Optional<Leader>> listener) {
        return calls.futureResource("watchLeader", name, () -> new LeaderWatch(calls, name, listener).begin());
    }

    @Override
    public CompletableFuture<Optional<CellFile>> read(String name) {
        return calls.future("read", name, () -> files.read(calls.fullName(name)));
    }

    @Override
    public CompletableFuture<String> write(String name, byte[] content, WriteOption... options) {
        Buffer copy = Buffer.buffer(content);
        List<WriteOption> all = List.of(options);
        return calls.future("write", name, () -> files.write(calls.fullName(name), copy, all));
    }

    @Override
    public CompletableFuture<List<String>> list(String directory) {
        return calls.future("list", directory, () -> files.list(calls.fullName(directory)));
    }

    @Override
    public CompletableFuture<Boolean> delete(String name, WriteOption... options) {
        List<WriteOption> all = List.of(options);
        return calls.future("delete", name, () -> files.delete(calls.fullName(name), all));
    }

    @Override
    public CompletableFuture<Subscription> watch(String name, Listener<Optional<CellFile>> listener) {
        return calls.futureResource("watch", name, () -> files.watch(calls.fullName(name), listener));
    }

    @Override
    public CompletableFuture<Subscription> watchDirectory(
            String directory, Listener<SortedMap<String, CellFile>> listener) {
        return calls.futureResource(
                "watchDirectory", directory, () -> files.watchDirectory(calls.fullName(directory), listener));
    }

    @Override
    public CompletableFuture<Registration> register(String service, Endpoint endpoint) {
        return register(service, endpoint, new InstanceOption[0]);
    }

    @Override
    public CompletableFuture<Registration> register(String service, Endpoint endpoint, InstanceOption... options) {
        List<InstanceOption> all = List.of(options);
        return calls.futureResource("register", service, () -> services.register(service, endpoint, all));
    }

    @Override
    public CompletableFuture<List<Endpoint>> resolve(String service, String... tags) {
        List<String> all = List.of(tags);
        return calls.future("resolve", service, () -> services.resolve(service, all));
    }

    @Override
    public CompletableFuture<Subscription> follow(String service, Listener<List<Endpoint>> listener, String... tags) {
        List<String> all = List.of(tags);
        return calls.futureResource("follow", service, () -> services.follow(service, listener, all));
    }

    @Override
    public CompletableFuture<String> request(String method, String path, String json, WriteOption... options) {
        List<WriteOption> all = List.of(options);
        return calls.future("request", "", () -> files.request(method, path, json, all));
    }
}
