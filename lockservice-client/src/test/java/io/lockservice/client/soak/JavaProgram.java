package io.lockservice.client.soak;

import io.lockservice.CellFile;
import io.lockservice.Endpoint;
import io.lockservice.Hold;
import io.lockservice.LockService;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A program that uses {@link LockService}. */
final class JavaProgram implements Program {
    private final String id;
    private final Vertx vertx;
    private final LockService client;
    private final BlockingQueue<String> settings = new LinkedBlockingQueue<>();
    private volatile Set<String> instances = Set.of();
    private volatile @Nullable Hold own;

    JavaProgram(String id, Vertx vertx, LockService client) {
        this.id = id;
        this.vertx = vertx;
        this.client = client;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public Future<?> connect() {
        return call(() -> client.request("GET", "/v1/whoami", ""));
    }

    @Override
    public Future<?> start() {
        return call(() -> {
            own = client.lock("/ls/local/app/own/" + id);
            return client.watch(SETTING, file -> file.map(CellFile::text).ifPresent(settings::add));
        });
    }

    @Override
    public Future<?> register() {
        return call(() -> client.register(SERVICE, Endpoint.of(id, "127.0.0.1", 8080)));
    }

    @Override
    public Future<?> follow() {
        return call(() -> client.follow(
                SERVICE, all -> instances = all.stream().map(Endpoint::id).collect(Collectors.toSet())));
    }

    @Override
    public Set<String> instances() {
        return instances;
    }

    @Override
    public Future<?> reread(long revision, String expected) {
        return call(settings::take)
                .compose(text -> text.equals(expected)
                        ? Future.succeededFuture()
                        : reread(revision, expected).mapEmpty());
    }

    @Override
    public Future<Integer> list() {
        return call(() -> client.list(DIRECTORY).size());
    }

    @Override
    public Future<Integer> replica() {
        return call(() -> new JsonObject(client.request("GET", OWN_STATUS, "")).getInteger("replica"));
    }

    @Override
    public Future<Long> lock(String name) {
        return call(() -> {
            try (Hold hold = client.lock(name)) {
                return hold.token();
            }
        });
    }

    @Override
    public Future<?> stop() {
        return call(() -> {
                    try (client;
                            Hold hold = Objects.requireNonNull(own)) {
                        return hold.isHeld();
                    }
                })
                .compose(wasHeld -> wasHeld ? Future.succeededFuture() : Future.failedFuture("its own lock is lost"));
    }

    private <T> Future<T> call(Callable<T> blocking) {
        return vertx.executeBlocking(blocking, false);
    }
}
