package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Client;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** How long an elected program that ends in order leaves the others without a leader. */
final class HandOver {
    private static final int FIRST_NUMBER = 1_000_000;
    private static final long PATIENCE_SECONDS = 60;

    /** The next program has certainly asked to be elected by then. */
    private static final long CAMPAIGN_MS = 100;

    private HandOver() {}

    static Map<Figure, Double> measure(Site site, int elections) throws Exception {
        Histogram times = new Histogram(3);
        Usage before = Usage.now(site.cluster());
        Client leader = site.deployment().connectCandidate(FIRST_NUMBER);
        leader.campaign("leader");
        for (int i = 1; i <= elections; i++) {
            Client next = site.deployment().connectCandidate(FIRST_NUMBER + i);
            CompletableFuture<Long> elected = new CompletableFuture<>();
            Thread.ofPlatform().daemon().name("candidate").start(() -> campaign(next, elected));
            TimeUnit.MILLISECONDS.sleep(CAMPAIGN_MS);
            long beginNanos = System.nanoTime();
            leader.close();
            times.recordValue(elected.get(PATIENCE_SECONDS, TimeUnit.SECONDS) - beginNanos);
            leader = next;
        }
        leader.close();
        Map<Figure, Double> figures = Rates.cores(Usage.now(site.cluster()).since(before));
        figures.putAll(Rates.times(times));
        return figures;
    }

    private static void campaign(Client candidate, CompletableFuture<Long> elected) {
        try {
            candidate.campaign("leader");
            elected.complete(System.nanoTime());
        } catch (Exception failure) {
            elected.completeExceptionally(failure);
        }
    }
}
