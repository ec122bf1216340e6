package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Pace;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * How long operations take if a system has less to do than it can. The sizes are percentages of its own peak throughput.
 *
 * @param of the workload
 */
record ShareOfPeak(String of) implements Workload {
    private static final List<Integer> CLIENTS = List.of(64, 256);
    private static final double PERCENT = 100;

    /** A p99 is measured this many times as long as a rate. In three seconds a single stall of 30 ms would decide it. */
    private static final int LONGER = 3;

    private record Peak(int clients, double perSecond) {}

    @Override
    public String name() {
        return of + "-below-peak";
    }

    @Override
    public List<Integer> sizes() {
        return List.of(50);
    }

    /** A p99 varies so much that it needs more rounds and a longer warm-up than a full run has. */
    @Override
    public boolean needsOwnRun() {
        return true;
    }

    @Override
    public void measure(Site site, int percent) throws Exception {
        Throughput throughput = Throughput.ALL.stream()
                .filter(each -> each.name().equals(of))
                .findFirst()
                .orElseThrow();
        Peak peak = peak(site, throughput);
        Usage.awaitQuiet(site.cluster());
        Pace pace = Pace.steady(peak.perSecond() * percent / PERCENT, peak.clients());
        Rates rates = new Rates(site, throughput.operation(), 1);
        Map<Figure, Double> figures =
                new EnumMap<>(rates.measure(peak.clients(), pace, Rates.SETTLE_SECONDS, LONGER * site.seconds()));
        figures.put(Figure.PEAK_PER_SECOND, peak.perSecond());
        site.warm(name(), percent, figures);
    }

    /** Measures the peak again. The machine may have been twice as fast some minutes ago. */
    private static Peak peak(Site site, Throughput throughput) throws Exception {
        List<Peak> rates = new ArrayList<>();
        for (int clients : CLIENTS) {
            rates.add(new Peak(clients, throughput.figures(site, clients).getOrDefault(Figure.PER_SECOND, 0.0)));
        }
        return Collections.max(rates, Comparator.comparingDouble(Peak::perSecond));
    }
}
