package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the figures show, in Markdown. */
public record Report(List<Measurement> measurements) {
    /** The manual's tables, with the machine and the versions. */
    public String tables() {
        Summary summary = new Summary(measurements, Language.JAVA);
        Double syncMs = summary.of(Product.LOCKSERVICE, Subject.DISK, Figure.SYNC_MS);
        String about = measurements.stream()
                .flatMap(each -> each.run().about().stream())
                .distinct()
                .map(line -> "- " + line + "\n")
                .collect(Collectors.joining());
        String tables = new Tables(summary).all();
        return about + (syncMs == null ? "" : "- the disk syncs a block in " + Numbers.text(syncMs) + " ms\n")
                + "\nThe ratio says how many times better lockservice is than the better rival."
                + " Brackets have the 99th percentile, in ms.\n" + tables + Mark.legend(tables);
    }

    /** Every figure of every turn. */
    public String details() {
        List<Figure> figures = measurements.stream()
                .flatMap(each -> each.figures().keySet().stream())
                .distinct()
                .sorted()
                .toList();
        List<String> titles = Stream.concat(
                        Stream.of("", "size", "system", "language"),
                        figures.stream().map(Figure::toString))
                .toList();
        return Markdown.table(
                titles,
                measurements.stream()
                        .sorted(Comparator.comparing(Measurement::subject)
                                .thenComparing(Measurement::language)
                                .thenComparing(Measurement::product))
                        .map(each -> row(each, figures))
                        .toList());
    }

    private static List<String> row(Measurement turn, List<Figure> figures) {
        return Stream.concat(
                        Stream.of(
                                turn.subject().toString(),
                                Integer.toString(turn.size()),
                                turn.product().toString(),
                                turn.language().toString()),
                        figures.stream()
                                .map(figure -> Tables.text(turn.figures().get(figure))))
                .toList();
    }
}
