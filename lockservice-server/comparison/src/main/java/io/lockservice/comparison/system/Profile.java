package io.lockservice.comparison.system;

import io.lockservice.comparison.result.Cost;
import io.lockservice.comparison.result.Figure;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;

/** How many samples of CPU time there are of each kind. */
public record Profile(Map<Cost, Long> samples) {
    /** No samples. */
    public static final Profile EMPTY = new Profile(Map.of());

    private static final double PERCENT = 100;

    /** Counts lines of the format "collapsed": a stack, a space, and its number of samples. Leaves out the profiling itself. */
    static Profile of(Stream<String> lines, boolean isOfClient) {
        Map<Cost, Long> samples = new EnumMap<>(Cost.class);
        lines.filter(line -> !line.contains("DCmd::parse_and_execute") && !line.contains("/system/Profiler."))
                .forEach(line -> {
                    int end = line.lastIndexOf(' ');
                    samples.merge(
                            Cost.of(line.substring(0, end), isOfClient),
                            Long.parseLong(line.substring(end + 1)),
                            Long::sum);
                });
        return new Profile(samples);
    }

    /** The samples of both. */
    public Profile plus(Profile other) {
        return combined(other, 1);
    }

    /** The samples that were taken after {@code earlier}. */
    public Profile since(Profile earlier) {
        return combined(earlier, -1);
    }

    private Profile combined(Profile other, int sign) {
        Map<Cost, Long> all = new EnumMap<>(Cost.class);
        all.putAll(samples);
        other.samples.forEach((cost, count) -> all.merge(cost, sign * count, Long::sum));
        return new Profile(all);
    }

    /** The share of each kind, in whole percent. Empty if there are no samples. */
    public Map<Figure, Double> shares() {
        long all = samples.values().stream().mapToLong(Long::longValue).sum();
        Map<Figure, Double> shares = new EnumMap<>(Figure.class);
        if (all > 0) {
            for (Cost cost : Cost.values()) {
                shares.put(cost.figure(), Math.rint(PERCENT * samples.getOrDefault(cost, 0L) / all));
            }
        }
        return shares;
    }
}
