package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/** The figures as pictures. */
final class Plots {
    private final Summary summary;
    private final Map<String, String> all = new TreeMap<>();

    Plots(Summary summary) {
        this.summary = summary;
    }

    /** The pictures by name. Those without enough figures are left out. */
    Map<String, String> all() {
        ratios();
        bySize("locks", Figure.PER_SECOND, "Acquire and release a lock, per second", "clients");
        bySize("writes", Figure.PER_SECOND, "Write 256 bytes, per second", "clients");
        bySize("reads", Figure.PER_SECOND, "Linearizable reads per second", "clients");
        bySize("sessions", Figure.SERVER_CORES, "CPU of the servers for sessions, cores", "sessions");
        bySize(
                "long-sessions",
                Figure.SERVER_CORES,
                "CPU of the servers for sessions with long leases, cores",
                "sessions");
        bySize("restart", Figure.SECONDS, "Restart until the first read, seconds", "files");
        byServers("servers", "locks", 64, "Acquire and release a lock, per second, with 64 clients");
        return all;
    }

    private void ratios() {
        List<RatioChart.Bar> bars = Row.ALL.stream()
                .map(row -> new RatioChart.Bar(
                        row.title(), summary.ratio(row, Phase.WARM), summary.ratio(row, Phase.FIRST_MINUTE)))
                .filter(bar -> bar.warm() != null || bar.firstMinute() != null)
                .toList();
        if (!bars.isEmpty()) {
            all.put(
                    "ratios",
                    new RatioChart("How many times better than the better one of etcd and ZooKeeper", bars).svg());
        }
    }

    private void bySize(String workload, Figure figure, String title, String sizes) {
        List<Measurement> measured = summary.measurements().stream()
                .filter(each -> each.workload().equals(workload) && each.servers() == Row.SERVERS)
                .toList();
        add(workload, new LineChart(title, sizes, lines(measured, Measurement::size, figure)));
    }

    private void byServers(String name, String workload, int size, String title) {
        List<Measurement> measured = summary.measurements().stream()
                .filter(each -> each.workload().equals(workload) && each.size() == size)
                .toList();
        add(name, new LineChart(title, "servers", lines(measured, Measurement::servers, Figure.PER_SECOND)));
    }

    private List<LineChart.Line> lines(List<Measurement> measured, ToIntFunction<Measurement> x, Figure figure) {
        return Arrays.stream(Product.values())
                .map(product -> new LineChart.Line(product.toString(), points(measured, product, x, figure)))
                .toList();
    }

    private SortedMap<Integer, Double> points(
            List<Measurement> measured, Product product, ToIntFunction<Measurement> x, Figure figure) {
        SortedMap<Integer, Double> points = new TreeMap<>();
        for (Measurement each : measured) {
            Double median = summary.median(Key.of(each), figure);
            if (each.product() == product && each.phase() == Phase.WARM && median != null) {
                points.put(x.applyAsInt(each), median);
            }
        }
        return points;
    }

    private void add(String name, LineChart chart) {
        if (chart.lines().stream().anyMatch(each -> each.figures().size() > 1)) {
            all.put(name, chart.svg());
        }
    }
}
