package io.lockservice.client.service;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Loop;
import io.lockservice.client.Pending;
import io.lockservice.client.protocol.Checked;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The boundary between the program's threads and the client's loop: calls cross it one way, results and callbacks the other. */
final class Calls {
    final LockServiceClient client;
    final Loop loop;
    final CallObservers observers = new CallObservers();
    final boolean mayStartInBackground;
    private final String base;

    /** Frameworks find the application's classes through this loader. */
    private final ClassLoader loader = Thread.currentThread().getContextClassLoader();

    // Confined to the loop.
    final Set<ClientHold> holds = new LinkedHashSet<>();
    final Set<Start<?>> startsInBackground = new LinkedHashSet<>();
    private final Set<Resource> open = new LinkedHashSet<>();
    private final Set<Resource> elected = new LinkedHashSet<>();

    /** The waits and watches, with the threads that have begun them. */
    private final Map<Resource, Thread> ofThreads = new LinkedHashMap<>();

    private final Set<Call<?>> requests = new LinkedHashSet<>();
    private Consumer<ClientHold> lateHolds = hold -> {};
    private @Nullable Future<Void> electedEnded;
    private boolean servesBlocks = true;
    private boolean isClosed;

    /** The thread whose call the loop begins right now. */
    private @Nullable Thread beginner;

    private volatile boolean isClosing;

    Calls(LockServiceClient client, String baseDirectory, boolean mayStartInBackground) {
        this.mayStartInBackground = mayStartInBackground;
        this.base = baseDirectory.isEmpty() ? "" : baseDirectory.replaceFirst("/$", "") + "/";
        if (!base.isEmpty()) {
            Checked.nodeName("the base directory", base + "name");
        }
        this.client = client;
        this.loop = client.loop();
    }

    /** Puts the base directory before a relative name. The empty name is that directory. */
    String fullName(String name) {
        return name.startsWith("/") ? name : name.isEmpty() ? base.replaceFirst("/$", "") : base + name;
    }

    /** Sends a read or a write, and blocks until it has ended. An interrupt cancels it, except for a leader that stops in order. */
    <T> T await(String method, String name, Supplier<Pending<T>> request) throws InterruptedException {
        return await(request, true, observers.started(method, name));
    }

    /** The same for what a closing service refuses: a lock, a candidacy, a watch or a registration. Any interrupt cancels it. */
    <T> T awaitResource(String method, String name, Supplier<Pending<T>> call) throws InterruptedException {
        return await(call, false, observers.started(method, name));
    }

    private <T> T await(Supplier<Pending<T>> call, boolean isRequest, Consumer<@Nullable Throwable> atEnd)
            throws InterruptedException {
        try {
            T result = await(call, isRequest);
            atEnd.accept(null);
            return result;
        } catch (Throwable failure) {
            atEnd.accept(failure);
            throw failure;
        }
    }

    private <T> T await(Supplier<Pending<T>> call, boolean isRequest) throws InterruptedException {
        if (Context.isOnEventLoopThread()) {
            throw new IllegalStateException("this call blocks, so an event loop must not make it: use async()");
        }
        boolean wasInterrupted = Thread.interrupted();
        if (wasInterrupted && !(isRequest && LeaderThread.ignoresInterrupt())) {
            throw new InterruptedException();
        }
        // No code of the program waits on this future, so the loop may complete it.
        CompletableFuture<T> result = new Call<T>(isRequest, Runnable::run, failure -> failure).start(call);
        try {
            while (true) {
                try {
                    return result.get();
                } catch (InterruptedException e) {
                    wasInterrupted = isRequest && LeaderThread.ignoresInterrupt();
                    if (!wasInterrupted) {
                        abandon(result);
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

    private void abandon(CompletableFuture<?> result) {
        if (!result.cancel(false) && !result.isCompletedExceptionally()) {
            discard(result.join());
        }
    }

    /** Sends a read or a write. The program cancels it by ending the future. */
    <T> CompletableFuture<T> future(String method, String name, Supplier<Pending<T>> request) {
        return future(request, true, observers.started(method, name));
    }

    /** The same for what a closing service refuses. */
    <T> CompletableFuture<T> futureResource(String method, String name, Supplier<Pending<T>> call) {
        return future(call, false, observers.started(method, name));
    }

    /** The same for a wait that sends nothing, so observers do not count it. */
    <T> CompletableFuture<T> unobservedFuture(Supplier<Pending<T>> wait) {
        return future(wait, false, failure -> {});
    }

    private <T> CompletableFuture<T> future(
            Supplier<Pending<T>> call, boolean isRequest, Consumer<@Nullable Throwable> atEnd) {
        CompletableFuture<T> result = new Call<T>(isRequest, this::offLoop, Failures::translated).start(call);
        CompletableFuture<T> unused = result.whenComplete((value, failure) -> atEnd.accept(failure));
        return result;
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

    /** The same for a candidacy or a share of shards, which {@link #endElected} ends too. */
    void keepElected(Resource resource) {
        keep(resource);
        elected.add(resource);
    }

    /** The same for a wait or a watch. It outlasts the first phase of a close if its thread {@linkplain #worksOn works on}. */
    void keepForCaller(Resource resource) {
        keep(resource);
        if (beginner != null) {
            ofThreads.put(resource, beginner);
        }
    }

    void forget(Resource resource) {
        open.remove(resource);
        elected.remove(resource);
        ofThreads.remove(resource);
    }

    void checkTakesCandidates() {
        if (isClosing || electedEnded != null) {
            throw Failures.closed();
        }
    }

    /** Ends the program's candidacies and shards, and refuses new ones. On the loop. */
    Future<Void> endElected() {
        if (electedEnded == null) {
            electedEnded = endAll(elected.stream());
        }
        return electedEnded;
    }

    /** The first phase of a close: ends the resources, and refuses new ones. {@code granted} gets the locks that it still grants. On the loop. */
    Future<Void> endResources(Consumer<ClientHold> granted) {
        isClosing = true;
        lateHolds = granted;
        return endAll(open.stream().filter(each -> !worksOn(ofThreads.get(each))));
    }

    /** Ends the waits and watches that the first phase has spared, and refuses new ones. On the loop. */
    void endBlocks() {
        servesBlocks = false;
        endAll(ofThreads.keySet().stream());
    }

    /** The second phase: ends the reads, the writes and the resources that are left, and refuses all calls. On the loop. */
    Future<Void> endRequests() {
        isClosed = true;
        List.copyOf(requests).forEach(Call::cancel);
        // A candidacy is left only while its work hangs.
        return endAll(open.stream().filter(each -> !(each instanceof Candidacy)));
    }

    private static Future<Void> endAll(Stream<Resource> resources) {
        return Future.join(resources.toList().stream().map(Resource::end).toList())
                .mapEmpty();
    }

    /** Whether the thread is inside a block whose locks are safe, and has not seen the request to stop. It can do all that it could before. */
    private boolean worksOn(@Nullable Thread thread) {
        List<ClientHold> own = thread == null || !servesBlocks
                ? List.of()
                : holds.stream().filter(each -> each.isOpenIn(thread)).toList();
        return own.stream().anyMatch(ClientHold::isInUse) && own.stream().noneMatch(ClientHold::hasFailed);
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Ends a result that the program will never see. */
    private void discard(@Nullable Object result) {
        if (result instanceof Resource resource) {
            loop.execute(resource::end);
        }
    }

    private final class Call<T> {
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Thread caller = Thread.currentThread();
        private final boolean isRequest;
        private final Executor completer;
        private final UnaryOperator<Throwable> translation;

        /** Null before the start and after the end. */
        private volatile @Nullable Pending<T> running;

        private volatile boolean hasEnded;

        Call(boolean isRequest, Executor completer, UnaryOperator<Throwable> translation) {
            this.isRequest = isRequest;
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
                if (isRequest && !isClosed) {
                    requests.add(this);
                }
                begun.future().onComplete(this::end);
            });
            return result;
        }

        private Pending<T> begin(Supplier<Pending<T>> call) {
            beginner = caller;
            try {
                return isReachedByClose() && (isClosed || !worksOn(caller))
                        ? Pending.failed(Failures.closed())
                        : call.get();
            } catch (RuntimeException invalid) {
                return Pending.failed(invalid);
            } finally {
                beginner = null;
            }
        }

        /** Whether the close has reached the phase that ends calls of this kind. */
        private boolean isReachedByClose() {
            return isRequest ? isClosed : isClosing;
        }

        private void end(T value, @Nullable Throwable failure) {
            hasEnded = true;
            running = null;
            requests.remove(this);
            if (value instanceof ClientHold hold) {
                lateHolds.accept(hold);
            }
            boolean isEndedByClose = isReachedByClose() && failure instanceof CancellationException;
            completer.execute(() -> {
                if (failure != null) {
                    result.completeExceptionally(
                            translation.apply(isEndedByClose ? Failures.closedDuring(failure) : failure));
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
