package io.lockservice.spring.boot.election;

import io.lockservice.client.observe.UserCode;
import io.lockservice.spring.boot.shutdown.DaemonCloser;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs steps in order. A step that ends the application returns only after the stop, or never, and the stop needs the later
 * steps. So a new thread then takes them over. Steps must not throw. Thread-safe.
 */
final class ListenerThread {
    private static final long POLL_INTERVAL_MS = 50;

    private final BlockingDeque<Runnable> steps = new LinkedBlockingDeque<>();
    private final long idleMs;
    private final Runnable whenIdle;
    private volatile @Nullable Thread worker;
    private volatile @Nullable Thread closer;

    /** {@code whenIdle} runs after each {@code idleMs} without a step. */
    ListenerThread(long idleMs, Runnable whenIdle) {
        this.idleMs = idleMs;
        this.whenIdle = whenIdle;
    }

    private static final class Worker extends Thread {
        Worker(Runnable work) {
            super(work, "lockservice-leadership");
        }
    }

    /** Whether the caller is a listener of any role. It must not wait for another role, whose listener may wait for it. */
    static boolean isListener() {
        return Thread.currentThread() instanceof Worker;
    }

    /** The caller closes the context. */
    void closing() {
        closer = Thread.currentThread();
    }

    void start() {
        Thread made = new Worker(this::work);
        // It may be all that keeps the JVM running, also between a listener's close of the context and its System.exit.
        made.setDaemon(false);
        worker = made;
        made.start();
    }

    void add(Runnable step) {
        steps.add(step);
    }

    /** Lets the step that runs now continue with these, before all others. */
    void continueWith(List<Runnable> next) {
        for (int i = next.size() - 1; i >= 0; i--) {
            steps.addFirst(next.get(i));
        }
    }

    /** The thread ends after the steps that were added until now. */
    void shutdown() {
        add(() -> worker = null);
    }

    private boolean isCurrent() {
        return Thread.currentThread().equals(worker);
    }

    /** Waits for the steps that were added until now, but no longer than {@code patience}. */
    void await(Duration patience) {
        CountDownLatch reached = new CountDownLatch(1);
        add(reached::countDown);
        long endNanos = System.nanoTime() + patience.toNanos();
        // A listener that closes the application may have been interrupted.
        boolean isInterrupted = Thread.interrupted();
        while (reached.getCount() > 0 && System.nanoTime() - endNanos < 0 && worker != null) {
            relieve();
            try {
                var _ = reached.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Replaces a thread that ends the application. */
    synchronized void relieve() {
        Thread now = worker;
        if (now != null && (isCurrent() || now.equals(closer) || waitsForTheStop(now))) {
            start();
        }
    }

    /** Whether {@code thread} has called {@link System#exit}, or wants to close a context that another thread closes. */
    static boolean waitsForTheStop(Thread thread) {
        List<StackTraceElement> calls = List.of(thread.getStackTrace());
        // In any class, because the context of a web application overrides that method.
        boolean isAtWork =
                calls.stream().anyMatch(frame -> frame.getMethodName().equals("doClose"));
        return (!isAtWork && calls.stream().anyMatch(DaemonCloser::isClose)) || UserCode.isExiting(thread);
    }

    private void work() {
        while (isCurrent()) {
            try {
                Runnable step = steps.poll(idleMs, TimeUnit.MILLISECONDS);
                (step == null ? whenIdle : step).run();
            } catch (InterruptedException e) {
                // The interrupt was meant for a step that has returned.
            }
        }
    }
}
