package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One figure for all rounds, usually the median. Disturbed rounds count too, so that all systems are compared at the same times. */
record Summary(List<Measurement> measurements) {
    /** The median or the worst round of a figure, or null if it was not measured. */
    @Nullable
    Double ofAllRounds(Key key, Figure figure) {
        double[] sorted = of(key).filter(each -> each.figures().containsKey(figure))
                .mapToDouble(each -> each.figures().getOrDefault(figure, 0.0))
                .sorted()
                .toArray();
        int middle = sorted.length / 2;
        if (sorted.length == 0) {
            return null;
        }
        if (figure.showsWorstRound()) {
            return sorted[sorted.length - 1];
        }
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Whether other processes had a part in more than half of the rounds. */
    boolean isDisturbed(Key key) {
        return 2 * of(key).filter(Measurement::isDisturbed).count() > of(key).count();
    }

    private Stream<Measurement> of(Key key) {
        return measurements.stream().filter(each -> Key.of(each).equals(key));
    }

    /**
     * How many times better lockservice is than the better one of the others: 2 means twice as many operations, or half the time.
     * Null if it was not measured, or nobody else was.
     */
    @Nullable
    Double ratio(Row row, Phase phase) {
        return ratio(row, phase, Product.LOCKSERVICE, List.of(Product.ETCD, Product.ZOOKEEPER));
    }

    /** The same for any system and its rivals. */
    @Nullable
    Double ratio(Row row, Phase phase, Product product, List<Product> rivals) {
        Double own = ofAllRounds(row.key(product, phase), row.figure());
        if (own == null) {
            return null;
        }
        double[] ratios = rivals.stream()
                .map(rival -> ofAllRounds(row.key(rival, phase), row.figure()))
                .flatMapToDouble(other -> other == null ? DoubleStream.empty() : DoubleStream.of(other))
                .map(other -> row.figure().isMoreBetter() ? own / other : other / own)
                .toArray();
        return ratios.length == 0 ? null : Arrays.stream(ratios).min().orElseThrow();
    }

    /**
     * An estimate of the warm ratio if the clients of lockservice also got the CPU time of its servers, and each operation cost them
     * the same as now. Null if a figure is missing.
     */
    @Nullable
    Double ratioWithFreeServers(Row row) {
        Key own = row.key(Product.LOCKSERVICE, Phase.WARM);
        Double ratio = ratio(row, Phase.WARM);
        Double servers = ofAllRounds(own, Figure.SERVER_CPU_MS);
        Double clients = ofAllRounds(own, Figure.CLIENT_CPU_MS);
        return ratio == null || servers == null || clients == null ? null : ratio * (servers + clients) / clients;
    }
}
