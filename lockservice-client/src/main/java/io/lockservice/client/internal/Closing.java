package io.lockservice.client.internal;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.time.Loop;
import io.lockservice.client.time.WatchedLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements the waiting in every {@code close()} method of the client. A close waits for its completion, up to the
 * client's timeout. A close that stops the application's work also waits for the {@linkplain #allowWorkToStop time that
 * the work was given to stop}. If the calling thread must not block, a non-daemon thread waits instead, which keeps the
 * JVM alive. This class is thread-safe.
 */
public final class Closing {
    private static final System.Logger LOG = PlainLog.of(Closing.class);
    private static final long EXIT_CHECK_MS = 50;
    /**
     * This check is infrequent, because it takes a thread's stack trace, and one close may wait for hundreds of
     * threads.
     */
    private static final long WORK_EXIT_CHECK_MS = 500;

    private static final long WAITER_IDLE_MS = 20;

    /** The time allowed for releasing the locks after the work has stopped. */
    private static final long RELEASE_MS = 2_000;

    private final WatchedLoop loop;
    private final long timeoutMs;
    private final LongSupplier outageTimeoutMs;
    private final Executor jvmWaiter;
    private volatile long workEndNanos;
    private volatile @Nullable Thread closingThread;

    /**
     * Creates an instance that runs its closes on {@code loop}.
     *
     * @param outageTimeoutMs see {@link ConnectionState#outageTimeoutMs}
     * @param isDaemon whether the loop runs on a daemon thread of the client. If the application supplies Vert.x,
     *     that instance keeps the JVM alive
     */
    public Closing(WatchedLoop loop, long timeoutMs, LongSupplier outageTimeoutMs, boolean isDaemon) {
        this.loop = loop;
        this.timeoutMs = timeoutMs;
        this.outageTimeoutMs = outageTimeoutMs;
        this.workEndNanos = loop.nanoTime();
        this.jvmWaiter = isDaemon
                ? new ThreadPoolExecutor(
                        0,
                        1,
                        WAITER_IDLE_MS,
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform()
                                .name("lockservice-closing")
                                .daemon(false)
                                .factory())
                : _ -> {};
    }

    /** Records the thread that has started to close the client. */
    public void setClosingThread(Thread thread) {
        closingThread = thread;
    }

    /** Returns the thread that has started to close the client, or null if the client is open. */
    public @Nullable Thread closingThread() {
        return closingThread;
    }

    /**
     * Returns whether the thread that holds a lock is itself blocked by the close, either in {@code close()} or in
     * {@link System#exit}. Such a thread cannot be running its critical section.
     */
    public static boolean waitsForClose(Thread holder, @Nullable Thread closer) {
        return holder.equals(closer) || UserCode.isExiting(holder);
    }

    /**
     * Gives work that was told to stop {@code stopMs} to finish, and makes any close wait for it. The future completes
     * when the work ends or the time expires. This method must be called on the event loop.
     */
    public Future<Void> allowWorkToStop(long stopMs, Future<?> work) {
        if (!work.isComplete() && stopMs + RELEASE_MS > workLeftMs()) {
            workEndNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(stopMs + RELEASE_MS);
        }
        return loop.within(stopMs, work);
    }

    /**
     * Returns a future that completes when {@code work} completes, or when the work calls {@link System#exit} within
     * {@code stopMs}. That call never returns, and it waits for the shutdown hooks, which may be waiting for this
     * close. This method must be called on the event loop.
     */
    public Future<Void> orExit(Future<Void> work, BooleanSupplier isExiting, long stopMs) {
        Promise<Void> done = Promise.promise();
        work.onComplete(_ -> done.tryComplete());
        pollForExit(done, isExiting, stopMs);
        return done.future();
    }

    private void pollForExit(Promise<Void> done, BooleanSupplier isExiting, long leftMs) {
        if (done.future().isComplete() || isExiting.getAsBoolean()) {
            done.tryComplete();
        } else if (leftMs > 0) {
            loop.within(WORK_EXIT_CHECK_MS, done.future())
                    .onSuccess(_ -> pollForExit(done, isExiting, leftMs - WORK_EXIT_CHECK_MS));
        }
    }

    /** Returns how much time remains for the work that was told to stop, including the release of its locks. */
    public long workLeftMs() {
        return Loop.ceilMs(workEndNanos - loop.nanoTime());
    }

    /**
     * Keeps the JVM alive until {@code end} completes, but no longer than a close would wait. This method does not
     * block.
     */
    public void keepJvmUntil(CompletableFuture<Void> end) {
        long deadlineNanos = loop.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        // Starting the thread can fail if memory is low.
        UserCode.run(
                "the thread that waits for a close",
                () -> jvmWaiter.execute(() -> {
                    try {
                        waitFor(end, Loop.ceilMs(deadlineNanos - loop.nanoTime()), true);
                    } catch (InterruptedException e) {
                        LOG.log(System.Logger.Level.DEBUG, "the JVM may exit without the cell's confirmation", e);
                    }
                }));
    }

    /**
     * Runs {@code end} on the event loop, and waits for its future.
     *
     * @param what describes the resource in the log, such as "the lock of /ls/local/job"
     */
    public void close(String what, Supplier<Future<Void>> end) {
        warnUnless(await(begin(end), true, false), what);
    }

    /**
     * Does the same as {@link #close}, for a resource that is released only after the application's work has stopped.
     */
    public void closeAfterWork(String what, Supplier<Future<Void>> end) {
        warnUnless(await(begin(end), true), what);
    }

    /**
     * Does the same as {@link #closeAfterWork}, but does not wait when called from a callback, which may be that very
     * work.
     */
    public void closeWithCallbacks(String what, Supplier<Future<Void>> end) {
        warnUnless(await(begin(end), !UserCode.isCaller()), what);
    }

    /**
     * Does the same as {@link #close}, for a thread that continues with other work. During an outage, this method
     * returns after the outage timeout, and keeps the JVM alive while the release is retried.
     */
    public void release(String lock, Supplier<Future<Void>> release) {
        close("the lock of " + lock, () -> {
            Future<Void> released = release.get();
            Promise<Void> confirmed = Promise.promise();
            Loop.Timer outage = loop.after(outageTimeoutMs.getAsLong(), () -> {
                keepJvmUntil(released.toCompletionStage().toCompletableFuture());
                confirmed.tryFail(new TimeoutException());
            });
            released.onComplete((_, failure) -> {
                outage.cancel();
                var _ = failure == null ? confirmed.tryComplete() : confirmed.tryFail(failure);
            });
            return confirmed.future();
        });
    }

    /**
     * Starts {@code end} on the event loop. A result that was delivered on the context of a Vert.x worker would never
     * arrive while that worker waits for it.
     */
    public CompletableFuture<Void> begin(Supplier<Future<Void>> end) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        loop.execute(() -> Future.succeededFuture()
                .compose(_ -> end.get())
                .onComplete(closed::complete, closed::completeExceptionally));
        return closed;
    }

    private void warnUnless(boolean isClosed, String what) {
        if (!isClosed && !loop.isExiting()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "close() returns, but the cell has not confirmed the release of " + what
                            + "; the client completes it in the background, or else the lease expires");
        }
    }

    /**
     * Waits until {@code closed} completes or this thread is interrupted. An interrupt that was already pending does
     * not end the wait.
     *
     * @param mayWait false if the close may be waiting for this thread. An event loop never waits
     * @return false if the close failed or timed out
     */
    public boolean await(CompletableFuture<Void> closed, boolean mayWait) {
        return await(closed, mayWait, true);
    }

    private boolean await(CompletableFuture<Void> closed, boolean mayWait, boolean waitsForWork) {
        if (!mayWait || loop.isCurrent() || isOnEventLoop()) {
            keepJvmUntil(closed);
            return true;
        }
        boolean interrupted = Thread.interrupted();
        try {
            waitFor(closed, timeoutMs, waitsForWork);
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

    private void waitFor(CompletableFuture<Void> closed, long limitMs, boolean waitsForWork)
            throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        var _ = closed.whenComplete((_, _) -> ended.countDown());
        for (long waitedMs = 0; waitedMs < limitMs || (waitsForWork && workLeftMs() > 0); waitedMs += EXIT_CHECK_MS) {
            if (ended.await(EXIT_CHECK_MS, TimeUnit.MILLISECONDS) || loop.isExiting()) {
                return;
            }
        }
    }

    /**
     * Returns whether this thread is an event loop. The threads of Netty and Reactor are recognized by their class
     * names, because the client does not depend on these libraries.
     */
    public static boolean isOnEventLoop() {
        if (Context.isOnVertxThread()) {
            return Context.isOnEventLoopThread();
        }
        for (Class<?> type = Thread.currentThread().getClass(); type != Thread.class; type = type.getSuperclass()) {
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

    /** Uses reflection, because the shaded client does not share its Vert.x classes with the application. */
    private static boolean isWorker(Class<?> vertxThread) {
        try {
            return (Boolean) vertxThread.getMethod("isWorker").invoke(Thread.currentThread());
        } catch (ReflectiveOperationException unknown) {
            return false;
        }
    }
}
