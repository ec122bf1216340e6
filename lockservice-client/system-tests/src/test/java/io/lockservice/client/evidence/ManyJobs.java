package io.lockservice.client.evidence;

import io.lockservice.LockService;
import io.lockservice.Tick;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Times 10,000 jobs that share each tick. Each of three clients starts all of them at once, so every job has two standbys. The arguments
 * are the URLs of a running cell.
 */
public final class ManyJobs {
    private static final String DIRECTORY = "/ls/local/many-jobs";
    private static final int JOBS = 10_000;
    private static final int TICKS = 5;

    private ManyJobs() {}

    public static void main(String[] urls) throws InterruptedException, ExecutionException {
        try (LockService first = LockService.connect(urls);
                LockService second = LockService.connect(urls);
                LockService third = LockService.connect(urls);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int tick = 1; tick <= TICKS; tick++) {
                time(Tick.of(tick, Duration.ofMinutes(5)), List.of(first, second, third), threads);
            }
            first.request("DELETE", "/v1/nodes" + DIRECTORY + "?recursive=true", "");
        }
    }

    private static void time(Tick tick, List<LockService> hosts, ExecutorService threads)
            throws InterruptedException, ExecutionException {
        AtomicInteger runs = new AtomicInteger();
        List<Callable<Boolean>> calls = new ArrayList<>();
        for (int job = 0; job < JOBS; job++) {
            String name = DIRECTORY + "/" + job;
            hosts.forEach(host -> calls.add(() -> host.once(name, tick, _ -> runs.incrementAndGet())));
        }
        long startNanos = System.nanoTime();
        int completed = 0;
        for (Future<Boolean> call : threads.invokeAll(calls)) {
            completed += call.get() ? 1 : 0;
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        System.out.printf(
                Locale.ROOT, "%s: %d runs completed %d jobs in %.1f s%n", tick, runs.get(), completed, seconds);
    }
}
