package io.lockservice.client.service;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Pending;
import io.lockservice.client.protocol.Checked;
import io.lockservice.client.service.ClientPhase.Use;
import io.lockservice.client.time.Loop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the application's calls to the client's event loop, and passes results and callbacks back to other threads.
 *
 * <p>A call is either a <i>request</i>, which is a read or a write, or it creates a {@link Resource}, such as a lock, a candidacy, a watch
 * or a registration. A service that is shutting down rejects new resources earlier than requests.
 */
final class Calls {
    final LockServiceClient client;
    final Loop loop;
    final Lifecycle lifecycle;
    final Claims claims = new Claims(this);
    final CallObservers observers = new CallObservers();
    final boolean mayStartInBackground;
    private final String base;

    /** The context class loader for callbacks. Frameworks use it to find the application's classes. */
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    // The watches and registrations that keep trying to start in the background. This set is used only on the event
    // loop.
    final Set<Startup<?>> startsInBackground = new LinkedHashSet<>();

    /** The thread that made the call which the event loop is starting at this moment. */
    private @Nullable Thread currentCaller;

    Calls(LockServiceClient client, String baseDirectory, boolean mayStartInBackground) {
        this.mayStartInBackground = mayStartInBackground;
        this.base = baseDirectory.isEmpty() ? "" : baseDirectory.replaceFirst("/$", "") + "/";
        if (!base.isEmpty()) {
            Checked.nodeName("the base directory", base + "name");
        }
        this.client = client;
        this.loop = client.loop();
        this.lifecycle = new Lifecycle(client);
    }

    /** Resolves a relative name against the base directory. The empty name denotes that directory itself. */
    String fullName(String name) {
        return name.startsWith("/") ? name : name.isEmpty() ? base.replaceFirst("/$", "") : base + name;
    }

    /** Removes the cell from a full name so that names can be compared. The cell may appear under its own name or as "local". */
    static String withoutCell(String fullName) {
        int slash = fullName.indexOf('/', "/ls/".length());
        return slash < 0 ? fullName : fullName.substring(slash);
    }

    /**
     * Sends a request and blocks until it completes. An interrupt cancels it, except as {@link LeaderThread#ignoresInterrupt} describes.
     */
    <T> T await(String method, String name, Supplier<Pending<T>> request) throws InterruptedException {
        return await(request, Use.REQUEST, observers.started(method, name));
    }

    /** Creates a resource and blocks until it is ready. Any interrupt cancels the call. */
    <T> T awaitResource(String method, String name, Supplier<Pending<T>> call) throws InterruptedException {
        return await(call, Use.RESOURCE, observers.started(method, name));
    }

    private <T> T await(Supplier<Pending<T>> call, Use use, Consumer<@Nullable Throwable> onEnd)
            throws InterruptedException {
        try {
            T result = await(call, use);
            onEnd.accept(null);
            return result;
        } catch (Throwable failure) {
            onEnd.accept(failure);
            throw failure;
        }
    }

    private <T> T await(Supplier<Pending<T>> call, Use use) throws InterruptedException {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("this call blocks, so an event loop must not make it: use async()");
        }
        boolean wasInterrupted = Thread.interrupted();
        if (wasInterrupted && !(use == Use.REQUEST && LeaderThread.ignoresInterrupt())) {
            throw new InterruptedException();
        }
        Call<T> started = new Call<>(call, use, true);
        CompletableFuture<T> result = started.result;
        loop.execute(started::begin);
        try {
            while (true) {
                try {
                    return result.get();
                } catch (InterruptedException e) {
                    wasInterrupted = use == Use.REQUEST && LeaderThread.ignoresInterrupt();
                    if (!wasInterrupted) {
                        if (result.cancel(false)) {
                            started.cancel();
                        } else if (!result.isCompletedExceptionally()) {
                            discard(result.join());
                        }
                        throw e;
                    }
                }
            }
        } catch (ExecutionException e) {
            throw Failures.rethrow(Failures.translated(e.getCause() == null ? e : e.getCause()));
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sends a request. The application can cancel it by completing or cancelling the future. */
    <T> CompletableFuture<T> future(String method, String name, Supplier<Pending<T>> request) {
        return future(request, Use.REQUEST, observers.started(method, name));
    }

    /** Same as {@link #future(String, String, Supplier)}, for a call that creates a resource. */
    <T> CompletableFuture<T> futureResource(String method, String name, Supplier<Pending<T>> call) {
        return future(call, Use.RESOURCE, observers.started(method, name));
    }

    /** Starts a call. When it completes, {@code onEnd} receives its failure, or null after a success. */
    <T> CompletableFuture<T> future(Supplier<Pending<T>> call, Use use, Consumer<@Nullable Throwable> onEnd) {
        Call<T> started = new Call<>(call, use, false);
        // Add this stage before the call starts. A thread that adds a stage to a completed future may run the
        // application's stages, and the event loop must not do that.
        var _ = started.result.whenComplete((_, _) -> started.cancel());
        loop.execute(started::begin);
        var _ = started.result.whenComplete((_, failure) -> onEnd.accept(failure));
        return started.result;
    }

    /** Runs application code on another thread, because it may block. */
    void offLoop(Runnable task) {
        loop.offload(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            task.run();
        });
    }

    /** Ends {@code resource} when the service closes, unless {@link Lifecycle#forget} is called first. Must be called on the event loop. */
    void keep(Resource resource) {
        lifecycle.keep(resource, Use.RESOURCE, null);
    }

    /** Same as {@link #keep}, but during a shutdown the resource stays open while the calling thread is still working under a lock. */
    void keepForCaller(Resource resource) {
        lifecycle.keep(resource, Use.RESOURCE, currentCaller);
    }

    boolean isClosing() {
        return !lifecycle.phase().allows(Use.RESOURCE);
    }

    /** Ends a resource that the application will never receive, because it has cancelled the call. */
    private void discard(@Nullable Object result) {
        Object owned = result instanceof NestedHold ? NestedHold.acquiredFor(result) : result;
        if (owned instanceof Resource resource) {
            loop.execute(resource::end);
        }
    }

    private final class Call<T> implements Resource {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Thread caller = Thread.currentThread();
        private final Use use;
        private final boolean isBlocking;

        /** Starts the call. It is null after the start, so that the call does not keep its arguments in memory. */
        private @Nullable Supplier<Pending<T>> starter;

        /** The call in progress, or null before its start and after its end. */
        private @Nullable Pending<T> pending;

        private volatile boolean hasResult;

        Call(Supplier<Pending<T>> starter, Use use, boolean isBlocking) {
            this.starter = starter;
            this.use = use;
            this.isBlocking = isBlocking;
        }

        /** Runs on the event loop. */
        void begin() {
            Pending<T> started = start(Objects.requireNonNull(starter));
            starter = null;
            pending = started;
            if (use == Use.REQUEST) {
                lifecycle.keep(this, use, null);
            }
            started.future().onComplete(this::complete);
        }

        /** Cancels the call, unless it has a result. Any thread may call this method. */
        void cancel() {
            if (!hasResult) {
                loop.execute(this::end);
            }
        }

        private Pending<T> start(Supplier<Pending<T>> call) {
            currentCaller = caller;
            try {
                return lifecycle.allows(use, caller) ? call.get() : Pending.failed(Failures.closed());
            } catch (RuntimeException invalid) {
                return Pending.failed(invalid);
            } finally {
                currentCaller = null;
            }
        }

        private void complete(T value, @Nullable Throwable failure) {
            hasResult = true;
            pending = null;
            lifecycle.forget(this);
            ClientHold hold = NestedHold.acquiredFor(value);
            if (hold != null && isClosing()) {
                hold.stop(null);
            }
            boolean isEndedByClose = !lifecycle.phase().allows(use) && failure instanceof CancellationException;
            Throwable cause = isEndedByClose && failure != null ? Failures.closedDuring(failure) : failure;
            if (isBlocking) {
                // This future can be completed on the event loop, because it has no stages of the application. The
                // blocked thread translates the failure itself.
                deliver(value, cause);
            } else {
                offLoop(() -> deliver(value, cause == null ? null : Failures.translated(cause)));
            }
        }

        private void deliver(T value, @Nullable Throwable failure) {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(value)) {
                discard(value);
            }
        }

        @Override
        public Future<Void> end() {
            if (pending != null) {
                pending.cancel();
            }
            return Future.succeededFuture();
        }
    }
}
