package io.lockservice.client.virtual;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;

/** Does everything at once in the caller's thread, until a task hangs. */
public final class DirectExecutor extends AbstractExecutorService {
    private int left;
    private boolean shutdown;

    public DirectExecutor() {
        this(Integer.MAX_VALUE);
    }

    /** Runs only the first {@code tasks}, as if the last of them never ended. */
    public DirectExecutor(int tasks) {
        left = tasks;
    }

    @Override
    public void execute(Runnable work) {
        if (left > 0) {
            left--;
            work.run();
        }
    }

    @Override
    public void shutdown() {
        shutdown = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        shutdown = true;
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return shutdown;
    }
}
