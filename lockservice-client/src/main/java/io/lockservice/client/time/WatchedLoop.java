package io.lockservice.client.time;

import io.lockservice.client.Loop;
import io.lockservice.client.observe.UserCode;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A loop that runs a check before each task, so that the effects of a pause of the process or the machine are known before
 * anything else runs. It also knows to which trace a task belongs.
 */
public final class WatchedLoop implements Loop {
    private final Loop loop;
    private final Runnable before;
    private final Supplier<@Nullable String> caller;
    private final Lock afterwards = new ReentrantLock();
    private final Results results = new Results();
    private boolean inTask;
    private @Nullable String traceparent;
    private volatile @Nullable Thread thread;

    /** Runs {@code before} ahead of each task on {@code loop}. The tasks belong to no trace. */
    public WatchedLoop(Loop loop, Runnable before) {
        this(loop, before, () -> null);
    }

    /**
     * Runs {@code before} ahead of each task on {@code loop}. {@code caller} returns the {@code traceparent} of the thread that
     * calls it, or null.
     */
    public WatchedLoop(Loop loop, Runnable before, Supplier<@Nullable String> caller) {
        this.loop = loop;
        this.before = before;
        this.caller = caller;
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public long sleptNanos() {
        return loop.sleptNanos();
    }

    @Override
    public void execute(Runnable task) {
        try {
            submit(task);
        } catch (RejectedExecutionException e) {
            afterwards.lock();
            try {
                run(task, null);
            } finally {
                afterwards.unlock();
            }
        }
    }

    @Override
    public void submit(Runnable task) {
        // Work that a task starts belongs to the task.
        String trace = isWithinTask() ? null : caller.get();
        loop.submit(() -> run(task, trace));
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        try {
            return loop.after(delayMs, () -> run(task, null));
        } catch (RejectedExecutionException e) {
            // Vert.x is closed, so the timer would never fire.
            return () -> {};
        }
    }

    @Override
    public void handOver(Context caller, Runnable result) {
        if (isWithinTask() && caller.equals(Vertx.currentContext())) {
            results.add(caller, result);
        } else {
            Loop.super.handOver(caller, result);
        }
    }

    @Override
    public void answer(Runnable task) {
        execute(task);
        if (Thread.currentThread().equals(thread) && !inTask) {
            results.handOverNow();
        }
    }

    @Override
    public @Nullable String traceparent() {
        return traceparent;
    }

    /** Whether a task has called {@link System#exit}. No other task ever runs after that. */
    public boolean isExiting() {
        Thread last = thread;
        return last != null && UserCode.isExiting(last);
    }

    private boolean isWithinTask() {
        return Thread.currentThread().equals(thread) && inTask;
    }

    private void run(Runnable task, @Nullable String trace) {
        if (inTask) {
            task.run();
            return;
        }
        thread = Thread.currentThread();
        inTask = true;
        traceparent = trace;
        try {
            before.run();
            task.run();
        } finally {
            inTask = false;
            traceparent = null;
        }
    }
}
