package io.lockservice.client.cli.render;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.coordination.Changes;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A copy of something in the cell, kept up to date until the client is closed. It needs no session, so it never delays a writer. */
final class Followed<T> {
    private static final long POLL_MS = 20_000;

    /** What changes all the time is not read for each change. */
    private static final long GAP_MS = 100;

    /** The gap after a long read is this many times as long, so that a large copy does not keep the cell busy. */
    private static final int GAP_FACTOR = 4;

    private static final long MOST_GAP_MS = 2_000;

    private final LockServiceClient client;
    private final String name;
    private final Supplier<Future<T>> read;
    private final Runnable changed;
    private final Changes changes;

    private volatile @Nullable T value;
    private volatile @Nullable String trouble;
    private int failures;
    private long readMs;

    private Followed(LockServiceClient client, String name, Supplier<Future<T>> read, Runnable changed) {
        this.client = client;
        this.name = name;
        this.read = read;
        this.changed = changed;
        this.changes = new Changes(client, name);
    }

    /** Reads now, and after each change at or below {@code name}, which need not exist. {@code changed} runs on the client's loop. */
    static <T> Future<Followed<T>> begin(
            LockServiceClient client, String name, Supplier<Future<T>> read, Runnable changed) {
        Followed<T> copy = new Followed<>(client, name, read, changed);
        return client.loop()
                .call(() -> copy.update().map(done -> {
                    client.loop().execute(copy::follow);
                    return copy;
                }));
    }

    /** Returns the last known value, and tells {@code notes} if it may be outdated. Thread-safe. */
    T value(Consumer<String> notes) {
        String why = trouble;
        if (why != null) {
            notes.accept(why);
        }
        return Objects.requireNonNull(value);
    }

    private void follow() {
        update().onComplete((done, failure) -> client.loop().execute(() -> {
            failures = failure == null ? 0 : failures + 1;
            if (failure == null) {
                trouble = null;
            } else if (failures > 1 && (trouble == null || ExitStatus.of(failure) == ExitStatus.REFUSED)) {
                // A single failure is usually a change of leader.
                trouble = "keeping the last content of " + name + ": " + ExitStatus.message(failure);
            }
            long gapMs = Math.max(GAP_MS, Math.min(MOST_GAP_MS, GAP_FACTOR * readMs));
            client.loop().after(Math.max(gapMs, client.retries().pauseMs(failures)), this::follow);
        }));
    }

    /** After a failure the change that was not read is still due, so this does not wait for another. */
    private Future<Void> update() {
        return changes.next(failures == 0 ? POLL_MS : 0).compose(batch -> {
            long startNanos = client.loop().nanoTime();
            return read.get().map(now -> {
                readMs = Loop.ceilMs(client.loop().nanoTime() - startNanos);
                if (!now.equals(value)) {
                    value = now;
                    changed.run();
                }
                return null;
            });
        });
    }
}
