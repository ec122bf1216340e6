package io.lockservice.client.service;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.Pending;
import io.lockservice.client.internal.Closing;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The boundary between the program's threads and the client's loop: calls cross it one way, results and callbacks the other. */
final class Calls {
    final LockServiceClient client;
    final Loop loop;

    /** Frameworks find the application's classes through this loader. */
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    /** Confined to the loop. */
    private final Set<Resource> open = new LinkedHashSet<>();

    private volatile boolean isClosed;

    /** The thread that has closed the service. Confined to the loop. */
    private @Nullable Thread closer;

    Calls(LockServiceClient client) {
        this.client = client;
        this.loop = client.loop();
    }

    /** Starts {@code call} on the loop, and blocks until it has ended. An interrupt cancels it. */
    <T> T await(Supplier<Pending<T>> call) throws InterruptedException {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("this call blocks, so an event loop must not make it: use async()");
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        // No code of the program waits on this future, so the loop may complete it.
        Call<T> begun = new Call<>(Runnable::run, failure -> failure);
        try {
            return begun.start(call).get();
        } catch (InterruptedException e) {
            if (!begun.result.cancel(false) && !begun.result.isCompletedExceptionally()) {
                discard(begun.result.join());
            }
            throw e;
        } catch (ExecutionException e) {
            throw Failures.rethrow(Failures.translated(e.getCause() == null ? e : e.getCause()));
        }
    }

    /** Starts {@code call} on the loop. The program cancels it by ending the future. */
    <T> CompletableFuture<T> future(Supplier<Pending<T>> call) {
        return new Call<T>(this::offLoop, Failures::translated).start(call);
    }

    /** Runs code that may block. */
    void offLoop(Runnable task) {
        loop.offload(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            task.run();
        });
    }

    /** Ends {@code resource} with the service, unless {@link #forget} comes first. On the loop. */
    void keep(Resource resource) {
        open.add(resource);
    }

    void forget(Resource resource) {
        open.remove(resource);
    }

    /** Refuses further calls, and ends what is open. On the loop. */
    Future<?> endAll(@Nullable Thread by) {
        isClosed = true;
        closer = by;
        return Future.join(List.copyOf(open).stream().map(Resource::end).toList());
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether this thread waits until the service is closed. On the loop. */
    boolean waitsForClose(Thread thread) {
        return Closing.waitsForClose(thread, closer);
    }

    /** Ends a result that the program will never see. */
    private void discard(@Nullable Object result) {
        if (result instanceof Resource resource) {
            loop.execute(resource::end);
        }
    }

    private final class Call<T> {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final Executor completer;
        private final UnaryOperator<Throwable> translation;

        /** Null before the start and after the end. */
        private volatile @Nullable Pending<T> running;

        private volatile boolean hasEnded;

        Call(Executor completer, UnaryOperator<Throwable> translation) {
            this.completer = completer;
            this.translation = translation;
        }

        CompletableFuture<T> start(Supplier<Pending<T>> call) {
            // Not on the loop: a thread that adds a stage to a complete future may run the program's stages.
            CompletableFuture<T> unused = result.whenComplete((value, failure) -> {
                if (!hasEnded) {
                    loop.execute(this::cancel);
                }
            });
            loop.execute(() -> {
                Pending<T> begun = begin(call);
                running = begun;
                begun.future().onComplete(this::end);
            });
            return result;
        }

        private Pending<T> begin(Supplier<Pending<T>> call) {
            try {
                return isClosed ? Pending.failed(Failures.closed()) : call.get();
            } catch (RuntimeException invalid) {
                return Pending.failed(invalid);
            }
        }

        private void end(T value, @Nullable Throwable failure) {
            hasEnded = true;
            running = null;
            completer.execute(() -> {
                if (failure != null) {
                    result.completeExceptionally(translation.apply(failure));
                } else if (!result.complete(value)) {
                    discard(value);
                }
            });
        }

        private void cancel() {
            Pending<T> now = running;
            if (now != null) {
                now.cancel();
            }
        }
    }
}
