package io.lockservice.client.cli.render;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.coordination.Changes;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.Future;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A cached file of the cell, kept up to date until the client is closed. It needs no session, so it never delays a writer. */
final class FollowedFile {
    private static final long POLL_MS = 20_000;

    /** A file that changes all the time is not read for each change. */
    private static final long GAP_MS = 100;

    private static final String BYTE_ORDER_MARK = "\ufeff";

    private final LockServiceClient client;
    private final String name;
    private final Runnable changed;
    private final Changes changes;
    private volatile @Nullable String text;
    private volatile @Nullable String trouble;
    private int failures;

    private FollowedFile(LockServiceClient client, String name, Runnable changed) {
        this.client = client;
        this.name = name;
        this.changed = changed;
        this.changes = new Changes(client, name);
    }

    /** Reads the file, which need not exist, and follows it from then on. {@code changed} runs on the client's loop. */
    static Future<FollowedFile> begin(LockServiceClient client, String name, Runnable changed) {
        FollowedFile file = new FollowedFile(client, name, changed);
        return client.loop()
                .call(() -> file.update().map(done -> {
                    client.loop().execute(file::follow);
                    return file;
                }));
    }

    /** The last known text; null if there is no such file. Thread-safe. */
    @Nullable
    String text() {
        return text;
    }

    /** Why the text may be outdated; null if nothing is wrong. Thread-safe. */
    @Nullable
    String trouble() {
        return trouble;
    }

    private void follow() {
        update().onComplete((done, failure) -> client.loop().execute(() -> {
            failures = failure == null ? 0 : failures + 1;
            if (failure == null) {
                trouble = null;
            } else if (failures > 1 && trouble == null) {
                // A single failure is usually a change of leader.
                trouble = "keeping the last content of " + name + ": " + ExitStatus.message(failure);
            }
            client.loop().after(Math.max(GAP_MS, client.retries().pauseMs(failures)), this::follow);
        }));
    }

    /** After a failure the change that was not read is still due, so this does not wait for another. */
    private Future<Void> update() {
        return changes.next(failures == 0 ? POLL_MS : 0)
                .compose(batch -> client.execute(Operation.get(Paths.file(name))))
                .transform(read -> {
                    if (read.failed() && !Problems.isCode(read.cause(), ProblemCode.NO_SUCH_NODE)) {
                        return Future.failedFuture(read.cause());
                    }
                    take(read.failed() ? null : decoded(read.result().body().getBytes()));
                    return Future.succeededFuture();
                });
    }

    /** Bytes that are not UTF-8 become a character that no plain word has. */
    private static String decoded(byte[] bytes) {
        String decoded = new String(bytes, UTF_8);
        return decoded.startsWith(BYTE_ORDER_MARK) ? decoded.substring(1) : decoded;
    }

    private void take(@Nullable String now) {
        if (!Objects.equals(text, now)) {
            text = now;
            changed.run();
        }
    }
}
