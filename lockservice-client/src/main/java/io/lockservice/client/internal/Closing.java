package io.lockservice.client.internal;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.time.WatchedLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What every {@code close()} of the client does: it waits up to 10 s for the end. If the caller must not wait, the JVM waits instead.
 * Thread-safe.
 */
public final class Closing {
    private static final System.Logger LOG = PlainLog.of(Closing.class);
    private static final long MAX_WAIT_MS = 10_000;
    private static final long EXIT_CHECK_MS = 50;
    private static final long KEEPER_IDLE_MS = 20;

    private final WatchedLoop loop;
    private final Executor keeper;
    private volatile @Nullable Thread closerOfClient;

    /** Closes on a loop of the program's own Vert.x. */
    public Closing(WatchedLoop loop) {
        this(loop, false);
    }

    /**
     * Closes on {@code loop}.
     *
     * @param isDaemon whether the loop runs on a daemon thread of the client. A program's own Vert.x keeps the JVM running itself
     */
    public Closing(WatchedLoop loop, boolean isDaemon) {
        this.loop = loop;
        this.keeper = isDaemon
                ? new ThreadPoolExecutor(
                        0, 1, KEEPER_IDLE_MS, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), Closing::keeper)
                : wait -> {};
    }

    private static Thread keeper(Runnable waits) {
        Thread made = new Thread(waits, "lockservice-closing");
        made.setDaemon(false);
        return made;
    }

    /** Notes the thread that has begun to close the client. */
    public void clientIsClosedBy(Thread thread) {
        closerOfClient = thread;
    }

    /** The thread that has begun to close the client; null if none has. */
    public @Nullable Thread closerOfClient() {
        return closerOfClient;
    }

    /** Whether the holder of a lock waits for the close itself, in that call or in {@link System#exit}. Its work does not run then. */
    public static boolean waitsForClose(Thread holder, @Nullable Thread closer) {
        return holder.equals(closer) || UserCode.isExiting(holder);
    }

    /** Keeps the JVM from ending by itself until {@code end} is complete, but for 10 s at most. Returns at once. */
    public void keepJvmUntil(CompletableFuture<Void> end) {
        long lastNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS);
        // There may be too little memory to start the thread.
        UserCode.run(
                "the thread that waits for a close",
                () -> keeper.execute(() -> {
                    try {
                        end.get(lastNanos - loop.nanoTime(), TimeUnit.NANOSECONDS);
                    } catch (InterruptedException | ExecutionException | CancellationException | TimeoutException e) {
                        LOG.log(System.Logger.Level.DEBUG, "the JVM may end without the cell's confirmation", e);
                    }
                }));
    }

    /**
     * Runs {@code end} on the loop, and waits for its future.
     *
     * @param what for the log, such as "the lock of /ls/local/job"
     */
    public void close(String what, Supplier<Future<Void>> end) {
        close(what, end, true);
    }

    /** Same as {@link #close}, for something that ends only after its callbacks have returned. A callback does not wait. */
    public void closeWithCallbacks(String what, Supplier<Future<Void>> end) {
        close(what, end, !UserCode.isCaller());
    }

    private void close(String what, Supplier<Future<Void>> end, boolean waits) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        // Begun on the loop, because a result for the context of a Vert.x worker would wait for the worker.
        loop.execute(() -> Future.succeededFuture()
                .compose(ignored -> end.get())
                .onComplete(closed::complete, closed::completeExceptionally));
        if (!await(closed, waits) && !loop.isExiting()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "close() returns, but the cell has not confirmed the end of " + what
                            + "; it ends with the lease at the latest");
        }
    }

    /** Same as {@link #await(CompletableFuture, boolean)}, for a caller that may wait. */
    public boolean await(CompletableFuture<Void> closed) {
        return await(closed, true);
    }

    /**
     * Waits until {@code closed} is complete, or this thread is interrupted. An interrupt from before does not end the wait.
     *
     * @param mayWait false if the end may wait for this thread. An event loop never waits
     * @return false if closing failed or took too long
     */
    public boolean await(CompletableFuture<Void> closed, boolean mayWait) {
        if (!mayWait || loop.isCurrent() || isOnEventLoop()) {
            keepJvmUntil(closed);
            return true;
        }
        CountDownLatch ended = new CountDownLatch(1);
        CompletableFuture<Void> unused = closed.whenComplete((done, failure) -> ended.countDown());
        boolean interrupted = Thread.interrupted();
        try {
            for (long waitedMs = 0; waitedMs < MAX_WAIT_MS; waitedMs += EXIT_CHECK_MS) {
                if (ended.await(EXIT_CHECK_MS, TimeUnit.MILLISECONDS) || loop.isExiting()) {
                    break;
                }
            }
            return closed.isDone() && !closed.isCompletedExceptionally();
        } catch (InterruptedException e) {
            interrupted = true;
            keepJvmUntil(closed);
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Knows the event loops of Netty and Reactor by name, because the client does not depend on these. */
    public static boolean isOnEventLoop() {
        if (Context.isOnVertxThread()) {
            return Context.isOnEventLoopThread();
        }
        for (Class<?> type = Thread.currentThread().getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().endsWith(".VertxThread")) {
                return !isWorker(type);
            }
            if (type.getName().endsWith(".FastThreadLocalThread")
                    || Arrays.stream(type.getInterfaces())
                            .anyMatch(each -> each.getName().equals("reactor.core.scheduler.NonBlocking"))) {
                return true;
            }
        }
        return false;
    }

    /** For a thread of the host's Vert.x, whose classes the shaded client does not share. */
    private static boolean isWorker(Class<?> vertxThread) {
        try {
            return (Boolean) vertxThread.getMethod("isWorker").invoke(Thread.currentThread());
        } catch (ReflectiveOperationException unknown) {
            return false;
        }
    }
}
