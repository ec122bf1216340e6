package io.lockservice.client.testkit;

import io.lockservice.client.engine.Await;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a test until something has happened, but never longer than 30 s, because a test that hangs does not say why.
 */
final class BoundedWaits {
    private static final long MAX_SECONDS = 30;
    private static final long POLL_INTERVAL_MS = 2;

    private BoundedWaits() {}

    /**
     * Returns the result of {@code future}. If it fails or takes too long, the message begins with {@code what}, such as
     * "starting the cell".
     */
    static <T> T await(Future<T> future, String what) {
        checkThread();
        try {
            if (!Await.isDone(
                    future.toCompletionStage().toCompletableFuture(), TimeUnit.SECONDS.toMillis(MAX_SECONDS))) {
                throw late(what);
            }
        } catch (InterruptedException e) {
            throw interrupted(what, e);
        }
        if (future.failed()) {
            throw new IllegalStateException(what + ": " + future.cause(), future.cause());
        }
        return future.result();
    }

    /** Returns the result of {@code future}, or throws the exception it failed with. */
    static <T> T result(Future<T> future) {
        try {
            return await(future, "waiting for a result");
        } catch (IllegalStateException e) {
            if (future.failed() && future.cause() instanceof RuntimeException own) {
                own.addSuppressed(new IllegalStateException("waited for here"));
                throw own;
            }
            throw e;
        }
    }

    /** Calls {@code look} repeatedly until it returns something other than null. */
    static <T> T until(Supplier<@Nullable T> look, String what) {
        checkThread();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_SECONDS);
        while (true) {
            T found = look.get();
            if (found != null) {
                return found;
            }
            if (System.nanoTime() - endNanos > 0) {
                throw late(what);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            } catch (InterruptedException e) {
                throw interrupted(what, e);
            }
        }
    }

    private static void checkThread() {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("this call blocks, so it must not be made on an event loop");
        }
    }

    private static IllegalStateException interrupted(String what, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException(what + ": interrupted", cause);
    }

    private static IllegalStateException late(String what) {
        return new IllegalStateException(what + ": not done within " + MAX_SECONDS + " s");
    }
}
