package io.lockservice.client.cli.registry;

import java.util.function.Consumer;

/**
 * Checks regularly, on a thread of its own, whether a program is healthy. The first success makes it healthy; a number of
 * failures in a row makes it unhealthy.
 */
final class PeriodicHealthCheck {
    private final HealthProbe probe;
    private final long everyMs;
    private final int failures;
    private final Consumer<String> changed;
    private final Thread thread = new Thread(this::run, "health");

    /**
     * {@code changed} receives the reason when the program is unhealthy at first, becomes so, or stays so for another reason.
     * It receives an empty string when the program becomes healthy. Called on the thread of the health check.
     */
    PeriodicHealthCheck(HealthProbe probe, long everyMs, int failures, Consumer<String> changed) {
        this.probe = probe;
        this.everyMs = everyMs;
        this.failures = failures;
        this.changed = changed;
        thread.setDaemon(true);
    }

    PeriodicHealthCheck begun() {
        thread.start();
        return this;
    }

    /** Stops the checks. {@code changed} may still be running, or be called once more. */
    void close() {
        thread.interrupt();
    }

    private void run() {
        String told = null;
        int bad = 0;
        try {
            while (true) {
                String problem = probe.problem((int) everyMs);
                bad = problem.isEmpty() ? 0 : Math.min(failures, bad + 1);
                if (!problem.equals(told) && (!"".equals(told) || bad >= failures)) {
                    told = problem;
                    changed.accept(problem);
                }
                Thread.sleep(everyMs);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }
}
