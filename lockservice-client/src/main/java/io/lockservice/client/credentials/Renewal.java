package io.lockservice.client.credentials;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/** Reads files again every second, on a worker thread, so that a renewed certificate or token needs no restart. */
public final class Renewal {
    private static final long INTERVAL_MS = 1_000;

    private final Vertx vertx;
    private final List<RenewedFiles<?>> files;
    private volatile boolean stopped;

    private Renewal(Vertx vertx, List<RenewedFiles<?>> files) {
        this.vertx = vertx;
        this.files = files;
    }

    /** Begins to read the files. */
    public static Renewal begin(Vertx vertx, List<RenewedFiles<?>> files) {
        Renewal renewal = new Renewal(vertx, List.copyOf(files));
        renewal.next();
        return renewal;
    }

    /** Stops reading the files. */
    public Future<Void> stop() {
        stopped = true;
        return Future.succeededFuture();
    }

    private void next() {
        if (!stopped) {
            vertx.setTimer(INTERVAL_MS, ignored -> read());
        }
    }

    private void read() {
        // The timer may fire while Vert.x closes, and the workers then refuse tasks.
        if (!stopped) {
            vertx.executeBlocking(this::refresh, false).onComplete(done -> next());
        }
    }

    private boolean refresh() {
        files.forEach(RenewedFiles::refresh);
        return true;
    }
}
