package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Subject;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One figure for all turns with the manual's size. Disturbed turns count too, so that all systems are compared at the same times. */
record Summary(List<Measurement> measurements, Language language) {

    /** The median or the worst turn, or null if the figure was not measured. A calculated rate stands in for a missing one. */
    @Nullable
    Double of(Product product, Subject subject, Figure figure) {
        double[] sorted = measurements.stream()
                .filter(each -> each.product() == product && each.subject() == subject && each.size() == subject.size())
                .filter(each -> each.language() == language && each.figures().containsKey(figure))
                .mapToDouble(each -> each.figures().getOrDefault(figure, 0.0))
                .sorted()
                .toArray();
        if (sorted.length == 0) {
            return figure == Figure.PER_SECOND ? of(product, subject, Figure.CALCULATED_PER_SECOND) : null;
        }
        return figure.showsWorstTurn()
                ? sorted[sorted.length - 1]
                : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** The figure with its marks. A rate or a median has its 99th percentile beside it. */
    String cell(Product product, Subject subject, Figure figure) {
        Double value = of(product, subject, figure);
        if (value == null) {
            return "";
        }
        Double p99 =
                figure == Figure.PER_SECOND || figure == Figure.P50_MS ? of(product, subject, Figure.P99_MS) : null;
        return Numbers.text(value)
                + (p99 == null ? "" : " (" + Numbers.text(p99) + ")")
                + Stream.of(Mark.values())
                        .filter(mark -> mark.isDue(of(product, subject, mark.figure())))
                        .map(Mark::sign)
                        .collect(Collectors.joining());
    }

    /** How many times better a system is than its best rival: 2 means twice the operations, or half the time. Null if a figure is missing. */
    @Nullable
    Double ratio(Row row, Product product, List<Product> rivals) {
        Double own = of(product, row.subject(), row.figure());
        double least = Double.POSITIVE_INFINITY;
        for (Product rival : rivals) {
            Double other = of(rival, row.subject(), row.figure());
            if (own == null || other == null) {
                return null;
            }
            least = Math.min(least, row.figure().isMoreBetter() ? own / other : other / own);
        }
        return least;
    }
}
