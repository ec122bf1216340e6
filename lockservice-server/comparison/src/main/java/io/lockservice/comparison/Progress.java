package io.lockservice.comparison;

import io.lockservice.comparison.report.Numbers;
import io.lockservice.comparison.result.Figure;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Shows figures as soon as they are there. */
final class Progress {
    private Progress() {}

    static String text(Map<Figure, Double> figures) {
        return new TreeMap<>(figures)
                .entrySet().stream()
                        .map(each -> each.getKey() + " " + Numbers.text(each.getValue()))
                        .collect(Collectors.joining(", "));
    }
}
