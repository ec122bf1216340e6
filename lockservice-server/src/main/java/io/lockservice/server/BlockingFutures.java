package io.lockservice.server;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits for results of an event loop, on a thread that may block. Throws the exception if the operation failed. */
final class BlockingFutures {
    private static final long LONGEST_CLOSE_S = 10;

    private BlockingFutures() {}

    /** Waits for the result of {@code future}. */
    static <T> T on(Future<T> future) throws Exception {
        try {
            return future.toCompletionStage().toCompletableFuture().get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    /**
     * Waits until {@code closing} is complete, but only for a limited time, so that a close that hangs does not delay
     * the report of the original failure.
     */
    static void briefly(Future<Void> closing) throws Exception {
        closing.toCompletionStage().toCompletableFuture().get(LONGEST_CLOSE_S, TimeUnit.SECONDS);
    }

    /** Runs {@code task} on the event loop of {@code context} and waits for its result. */
    static <T> T onLoop(Context context, Supplier<Future<T>> task) throws Exception {
        // Created without a context, so that it completes even if the event loop ends.
        Promise<T> done = Promise.promise();
        context.runOnContext(_ -> {
            try {
                task.get().onComplete(done);
            } catch (RuntimeException | Error thrown) {
                done.fail(thrown);
            }
        });
        return on(done.future());
    }
}
