package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Crew;
import io.lockservice.comparison.load.Operation;
import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Participant;
import io.lockservice.comparison.load.Tally;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Measures what a number of clients get done, how long it takes, and what it costs.
 *
 * @param inFlight how many operations each client has at a time
 */
public record Rates(Site site, Operation operation, int inFlight) {
    /** A long load takes this many short ones: about as many commands as lie between two checkpoints of a cell. */
    public static final double LONG_TIMES = 2.5;

    /** All clients have begun by then. */
    static final double SETTLE_SECONDS = 0.4;

    private static final System.Logger LOG = System.getLogger(Rates.class.getName());
    private static final double MS_PER_SECOND = 1_000;
    private static final double NANOS_PER_MS = 1e6;

    /** Lets the clients work for some time before they are measured. */
    Map<Figure, Double> measure(List<Participant> participants, double settleSeconds, double seconds) throws Exception {
        Tally tally = new Tally(participants.size());
        Usage used;
        Duration loop;
        Duration busiest;
        int leader = site.cluster().leader();
        ProcessHandle process = site.cluster().process(leader);
        try (Crew crew = Crew.start(participants, operation, Pace.FULL, inFlight, tally)) {
            crew.work(settleSeconds);
            Usage before = Usage.now(site.cluster());
            Duration loopBefore = site.deployment().loopCpu(process);
            List<Duration> eachBefore = site.cluster().cpuOfEach();
            tally.open();
            crew.work(seconds);
            tally.close();
            List<Duration> each = site.cluster().cpuOfEach();
            busiest = Collections.max(IntStream.range(0, each.size())
                    .mapToObj(i -> each.get(i).minus(eachBefore.get(i)))
                    .toList());
            loop = site.deployment().loopCpu(process).minus(loopBefore);
            used = Usage.now(site.cluster()).since(before);
        }
        if (tally.lastFailure() != null) {
            LOG.log(System.Logger.Level.WARNING, "operations failed, the last one so: " + tally.lastFailure());
        }
        if (tally.operations() == 0) {
            throw new IOException("no operation has succeeded in " + seconds + " s");
        }
        Map<Figure, Double> figures = figures(tally, used);
        figures.put(Figure.BUSIEST_CORES, busiest.toMillis() / MS_PER_SECOND / tally.seconds());
        if (!loop.isZero() && site.cluster().leader() == leader) {
            figures.put(Figure.LOOP_CPU_MS, loop.toNanos() / NANOS_PER_MS / tally.operations());
        }
        return figures;
    }

    private static Map<Figure, Double> figures(Tally tally, Usage used) {
        long operations = tally.operations();
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.PER_SECOND, operations / tally.seconds());
        figures.put(Figure.COMPILING_PERCENT, used.compilingPercent());
        figures.put(Figure.P50_MS, tally.latencyMs(50));
        figures.put(Figure.P99_MS, tally.latencyMs(99));
        figures.put(Figure.UNFAIRNESS, tally.unfairness());
        figures.put(Figure.FAILURES, (double) tally.failures());
        // The load goes on while the CPU times are read, so these cover a little more than the tally.
        figures.putAll(costs(used, Math.round(operations * used.seconds() / tally.seconds())));
        return figures;
    }

    /** Measures a load without participants. It gets a histogram for the nanoseconds of its operations, and the time at which to end. */
    public static Map<Figure, Double> of(Cluster cluster, double seconds, BiConsumer<Histogram, Long> load) {
        Histogram times = new ConcurrentHistogram(3);
        Usage before = Usage.now(cluster);
        long beginNanos = System.nanoTime();
        load.accept(times, beginNanos + (long) (seconds * TimeUnit.SECONDS.toNanos(1)));
        double tookSeconds = (System.nanoTime() - beginNanos) / NANOS_PER_MS / MS_PER_SECOND;
        return of(Usage.now(cluster).since(before), times, tookSeconds);
    }

    /** Returns the figures of a load that has taken {@code seconds}. The histogram has the nanoseconds of its operations. */
    public static Map<Figure, Double> of(Usage used, Histogram times, double seconds) {
        Map<Figure, Double> figures = costs(used, times.getTotalCount());
        figures.putAll(times(times));
        figures.put(Figure.PER_SECOND, times.getTotalCount() / seconds);
        figures.put(Figure.COMPILING_PERCENT, used.compilingPercent());
        return figures;
    }

    /** The CPU time of one operation, and {@link #cores}. */
    static Map<Figure, Double> costs(Usage used, long operations) {
        Map<Figure, Double> figures = cores(used);
        figures.put(Figure.SERVER_CPU_MS, MS_PER_SECOND * used.servers() / Math.max(1, operations));
        figures.put(Figure.CLIENT_CPU_MS, MS_PER_SECOND * used.clients() / Math.max(1, operations));
        return figures;
    }

    /** The usual and the long times of a histogram in nanoseconds. */
    public static Map<Figure, Double> times(Histogram nanos) {
        return Map.of(
                Figure.P50_MS,
                nanos.getValueAtPercentile(50) / NANOS_PER_MS,
                Figure.P99_MS,
                nanos.getValueAtPercentile(99) / NANOS_PER_MS,
                Figure.LONGEST_MS,
                nanos.getMaxValue() / NANOS_PER_MS);
    }

    /** Who used the processors, and for what if that was profiled. */
    public static Map<Figure, Double> cores(Usage used) {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.SERVER_CORES, used.servers() / used.seconds());
        figures.put(Figure.COMPILER_CORES, used.compilers() / used.seconds());
        figures.put(Figure.CLIENT_CORES, used.clients() / used.seconds());
        // This is a difference of counters that tick a hundred times a second, so it can also be a little below 0.
        figures.put(Figure.OTHER_CORES, Math.max(0, Math.rint(used.others() / used.seconds() * 100) / 100));
        figures.putAll(used.profile().shares());
        return figures;
    }
}
