package io.lockservice.client.internal;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.client.observe.UserCode;
import io.lockservice.client.time.WatchedLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What every {@code close()} of the client does: it waits up to 10 s for the end, but never on an event loop. Thread-safe. */
public final class Closing {
    private static final System.Logger LOG = PlainLog.of(Closing.class);
    private static final long MAX_WAIT_MS = 10_000;
    private static final long EXIT_CHECK_MS = 50;

    private final WatchedLoop loop;

    /** Closes on {@code loop}. */
    public Closing(WatchedLoop loop) {
        this.loop = loop;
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
        if (waits && !await(closed) && !loop.isExiting()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "close() returns, but the cell has not confirmed the end of " + what
                            + "; it ends with the lease at the latest");
        }
    }

    /**
     * Waits until {@code closed} is complete, or this thread is interrupted. An interrupt from before does not end the wait.
     *
     * @return false if closing failed or took too long
     */
    public boolean await(CompletableFuture<Void> closed) {
        if (loop.isCurrent() || isOnEventLoop()) {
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
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Knows the event loops of Netty and Reactor by name, because the client does not depend on these. */
    private static boolean isOnEventLoop() {
        if (Context.isOnVertxThread()) {
            return Context.isOnEventLoopThread();
        }
        for (Class<?> type = Thread.currentThread().getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().endsWith(".FastThreadLocalThread")
                    || Arrays.stream(type.getInterfaces())
                            .anyMatch(each -> each.getName().equals("reactor.core.scheduler.NonBlocking"))) {
                return true;
            }
        }
        return false;
    }
}
