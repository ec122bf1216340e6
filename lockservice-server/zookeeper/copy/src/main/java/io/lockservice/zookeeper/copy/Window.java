package io.lockservice.zookeeper.copy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps many requests in flight, but so few that their data fit into a small heap and the server's other clients get their turn. */
final class Window {
    /** What a request or an operation counts, besides its data. */
    static final int REQUEST_BYTES = 4 << 10;

    private static final int BYTES = 4 << 20;

    private final Semaphore room = new Semaphore(BYTES);
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    /** Starts a job once there is room. If an earlier one has failed, this ends like {@link #await} instead. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void start(long bytes, Supplier<CompletableFuture<?>> job) {
        int taken = (int) Math.min(BYTES, REQUEST_BYTES + bytes);
        room.acquireUninterruptibly(taken);
        if (firstFailure.get() != null) {
            room.release(taken);
            await();
        }
        job.get().whenComplete((_, failure) -> {
            if (failure != null) {
                firstFailure.compareAndSet(null, failure);
            }
            room.release(taken);
        });
    }

    /** Waits for the end of all jobs, and throws the first failure. */
    void await() {
        room.acquireUninterruptibly(BYTES);
        room.release(BYTES);
        Throwable failure = firstFailure.get();
        if (failure != null) {
            throw unwrapped(failure);
        }
    }

    /** Waits for one request. */
    static <T> T result(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw unwrapped(failed);
        }
    }

    private static RuntimeException unwrapped(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }
}
