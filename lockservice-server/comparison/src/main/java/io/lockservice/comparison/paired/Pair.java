package io.lockservice.comparison.paired;

import io.lockservice.comparison.report.Numbers;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** What both builds have spent in the same time. */
record Pair(Spent older, Spent newer) {
    static final List<String> TITLES = List.of(
            "CPU time for an operation",
            "old, µs",
            "new, µs",
            "new / old",
            "in the turns",
            "compilers old, %",
            "compilers new, %");

    /** The rows for the turns of one load. They use the sum and not the median, because only some turns have a checkpoint. */
    static List<List<String>> rows(String load, List<Pair> turns) {
        return List.of(
                row(load + ": servers", turns, Spent::servers, Spent::serverCompilers),
                row(load + ": leader's loop", turns, Spent::loop, _ -> Double.NaN),
                row(load + ": client", turns, Spent::client, Spent::clientCompilers));
    }

    private static List<String> row(
            String title, List<Pair> turns, ToDoubleFunction<Spent> time, ToDoubleFunction<Spent> compilers) {
        Pair sum = new Pair(
                turns.stream().map(Pair::older).reduce(Spent.NOTHING, Spent::plus),
                turns.stream().map(Pair::newer).reduce(Spent.NOTHING, Spent::plus));
        DoubleSummaryStatistics spread =
                turns.stream().mapToDouble(each -> each.ratio(time)).summaryStatistics();
        Function<Spent, String> share = spent -> Numbers.text(
                100 * compilers.applyAsDouble(spent) / (compilers.applyAsDouble(spent) + time.applyAsDouble(spent)));
        return List.of(
                title,
                Numbers.text(forOne(sum.older, time)),
                Numbers.text(forOne(sum.newer, time)),
                String.format(Locale.ROOT, "%.2f", sum.ratio(time)),
                String.format(Locale.ROOT, "%.2f to %.2f", spread.getMin(), spread.getMax()),
                share.apply(sum.older),
                share.apply(sum.newer));
    }

    private double ratio(ToDoubleFunction<Spent> time) {
        return forOne(newer, time) / forOne(older, time);
    }

    private static double forOne(Spent spent, ToDoubleFunction<Spent> time) {
        return time.applyAsDouble(spent) / spent.operations();
    }
}
