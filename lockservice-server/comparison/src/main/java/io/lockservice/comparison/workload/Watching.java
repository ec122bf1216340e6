package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** How long it takes until every client that watches a file has its new content. */
final class Watching {
    private static final int FIRST_WRITES = 60;
    private static final int WRITES = 100;
    /** Without a pause, each write would also wait for the acknowledgements of the one before. */
    private static final long PAUSE_MS = 50;

    private static final long PATIENCE_SECONDS = 10;

    private Watching() {}

    static Map<Figure, Double> measure(Site site, int watchers) throws Exception {
        List<Participant> all = site.participants().take(watchers + 1);
        Participant writer = all.getFirst();
        Phaser told = new Phaser(watchers);
        for (Participant each : all.subList(1, all.size())) {
            each.client().watch(writer.file(), told::arrive);
        }
        send(writer, told, FIRST_WRITES, 0);
        Usage before = Usage.now(site.cluster());
        Histogram times = send(writer, told, WRITES, PAUSE_MS);
        Usage used = Usage.now(site.cluster()).since(before);
        Map<Figure, Double> figures = Rates.costs(used, WRITES);
        figures.put(Figure.COMPILING_PERCENT, used.compilingPercent());
        figures.putAll(Rates.times(times));
        return figures;
    }

    /** Returns how long it took from sending each write until the last watcher was told. */
    private static Histogram send(Participant writer, Phaser told, int writes, long pauseMs) throws Exception {
        Histogram times = new Histogram(3);
        for (int i = 0; i < writes; i++) {
            TimeUnit.MILLISECONDS.sleep(pauseMs);
            int turn = told.getPhase();
            long beginNanos = System.nanoTime();
            writer.write().toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            told.awaitAdvanceInterruptibly(turn, PATIENCE_SECONDS, TimeUnit.SECONDS);
            times.recordValue(System.nanoTime() - beginNanos);
        }
        return times;
    }
}
