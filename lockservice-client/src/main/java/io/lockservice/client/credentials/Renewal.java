package io.lockservice.client.credentials;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;

/** Reads files again every second, on a worker thread, so that a renewed certificate or token needs no restart. */
public final class Renewal {
    private static final long INTERVAL_MS = 1_000;

    private final Executor afterInterval;
    private final Executor worker;
    private final List<RenewedFiles<?>> files;
    private volatile boolean stopped;

    private Renewal(Executor afterInterval, Executor worker, List<RenewedFiles<?>> files) {
        this.afterInterval = afterInterval;
        this.worker = worker;
        this.files = List.copyOf(files);
    }

    /** Begins to read the files. */
    public static Renewal begin(Vertx vertx, List<RenewedFiles<?>> files) {
        Executor timer = task -> vertx.setTimer(INTERVAL_MS, _ -> task.run());
        return new Renewal(timer, task -> vertx.executeBlocking(Executors.callable(task), false), files).next();
    }

    /** The same, on daemon threads of the JDK. */
    public static Renewal begin(List<RenewedFiles<?>> files) {
        Executor timer = CompletableFuture.delayedExecutor(INTERVAL_MS, TimeUnit.MILLISECONDS, Runnable::run);
        return new Renewal(timer, ForkJoinPool.commonPool(), files).next();
    }

    /** Stops reading the files. */
    public Future<Void> stop() {
        stopped = true;
        return Future.succeededFuture();
    }

    private Renewal next() {
        if (!stopped) {
            afterInterval.execute(this::read);
        }
        return this;
    }

    private void read() {
        // The timer may fire while Vert.x closes, and the workers then refuse tasks.
        if (!stopped) {
            worker.execute(this::refresh);
        }
    }

    private void refresh() {
        try {
            files.forEach(RenewedFiles::refresh);
        } finally {
            next();
        }
    }
}
