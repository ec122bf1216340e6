package io.lockservice.client.cli.registry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Checks regularly, on a thread of its own, whether a program is healthy. A number of passes in a row makes it healthy, and a
 * number of failures in a row unhealthy.
 */
final class PeriodicHealthCheck {
    private final HealthProbe probe;
    private final long everyMs;
    private final long timeoutMs;
    private final int passes;
    private final int failures;
    private final Consumer<String> changed;
    private final Thread thread = Thread.ofPlatform().name("health").daemon().unstarted(this::run);

    /**
     * {@code changed} receives the reason when the program is unhealthy at first, becomes so, or stays so for another reason.
     * It receives an empty string when the program becomes healthy. Called on the thread of the health check.
     */
    PeriodicHealthCheck(HealthProbe probe, HealthOptions options, Consumer<String> changed) {
        this.probe = probe;
        this.everyMs = options.intervalMs();
        this.timeoutMs = options.timeoutMs();
        this.passes = options.passes();
        this.failures = options.failures();
        this.changed = changed;
    }

    void begin() {
        thread.start();
    }

    /** Stops the checks. {@code changed} may still be running, or be called once more. */
    void close() {
        thread.interrupt();
    }

    private void run() {
        String told = null;
        int good = 0;
        int bad = 0;
        try {
            while (true) {
                // The interval runs from the start of an attempt.
                CountDownLatch next = new CountDownLatch(1);
                CompletableFuture.delayedExecutor(everyMs, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(next::countDown);
                String problem = probe.problem(timeoutMs);
                good = problem.isEmpty() ? Math.min(passes, good + 1) : 0;
                bad = problem.isEmpty() ? 0 : Math.min(failures, bad + 1);
                boolean decides = problem.isEmpty() ? good == passes : bad == failures || !"".equals(told);
                if (decides && !problem.equals(told)) {
                    told = problem;
                    changed.accept(problem);
                }
                next.await();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }
}
