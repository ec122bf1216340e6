package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Product;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The manual's tables in Markdown. A table without any figure is left out. */
record Tables(Summary summary) {
    private static final List<Product> OWN = List.of(Product.LOCKSERVICE);
    private static final List<Product> RIVALS = List.of(Product.ETCD, Product.ZOOKEEPER);

    String all() {
        return section("Warm servers", comparison(Rows.WARM, OWN, RIVALS), "")
                + section("Slow disks", comparison(Rows.SLOW_DISK, OWN, RIVALS), "")
                + section("Locks by plain HTTP", comparison(Rows.HTTP, OWN, List.of(Product.ETCD, Product.CONSUL)), "")
                + section(
                        "With equal shares of CPU time",
                        comparison(Rows.SCALING, OWN, RIVALS),
                        "The shares stand in for separate machines. etcd keeps its three servers in all rows, because its learners serve no linearizable reads.")
                + section(
                        "2,000 clients connect at once",
                        comparison(Rows.STORM, List.of(Product.LOCKSERVICE, Product.BORINGSSL), RIVALS),
                        "")
                + section("Starts, watchers and failures", comparison(Rows.EVENTS, OWN, RIVALS), "")
                + section("Memory and idle CPU time", comparison(Rows.FOOTPRINT, OWN, RIVALS), "")
                + section(
                        "ZooKeeper's clients on a cell",
                        comparison(Rows.PORT, List.of(Product.ZOOKEEPER_PORT), List.of(Product.ZOOKEEPER)),
                        "")
                + section("The registry beside Consul", comparison(Rows.REGISTRY, OWN, List.of(Product.CONSUL)), "")
                + Stream.of(Language.GO, Language.PYTHON, Language.NODE)
                        .map(each -> section(
                                "Clients in " + each,
                                clients(each, Product.LOCKSERVICE, Product.ETCD)
                                        + clients(each, Product.SECURED_LOCKSERVICE, Product.SECURED_ETCD),
                                ""))
                        .collect(Collectors.joining());
    }

    /** Each figure has the client's CPU time for one operation beside it. */
    private String clients(Language language, Product own, Product rival) {
        Summary figures = new Summary(summary.measurements(), language);
        return table(
                List.of("", own.toString(), rival.toString(), "ratio", "client's CPU ms", "with etcd", "ratio"),
                Rows.LANGUAGES.stream()
                        .map(row -> cells(
                                row.title(),
                                Stream.of(
                                        figures.cell(own, row.subject(), row.figure()),
                                        figures.cell(rival, row.subject(), row.figure()),
                                        text(figures.ratio(row, own, List.of(rival))),
                                        text(figures.of(own, row.subject(), Figure.CLIENT_CPU_MS)),
                                        text(figures.of(rival, row.subject(), Figure.CLIENT_CPU_MS)),
                                        text(figures.ratio(
                                                new Row("", row.subject(), Figure.CLIENT_CPU_MS),
                                                own,
                                                List.of(rival))))))
                        .toList());
    }

    private static String section(String title, String tables, String note) {
        return tables.isEmpty() ? "" : "\n## " + title + "\n" + tables + (note.isEmpty() ? "" : "\n" + note + "\n");
    }

    private String comparison(List<Row> rows, List<Product> own, List<Product> rivals) {
        List<Product> all = Stream.concat(own.stream(), rivals.stream()).toList();
        List<String> titles = cells(
                "",
                Stream.concat(
                        all.stream().map(Product::toString),
                        own.stream().map(each -> each == own.getFirst() ? "ratio" : "ratio " + each)));
        return table(
                titles,
                rows.stream()
                        .map(row -> cells(
                                row.title(),
                                Stream.concat(
                                        all.stream().map(each -> summary.cell(each, row.subject(), row.figure())),
                                        own.stream()
                                                .map(each ->
                                                        row.hasRatio() ? text(summary.ratio(row, each, rivals)) : ""))))
                        .toList());
    }

    private static String table(List<String> titles, List<List<String>> rows) {
        boolean isEmpty = rows.stream().flatMap(row -> row.stream().skip(1)).allMatch(String::isEmpty);
        return isEmpty ? "" : "\n" + Markdown.table(titles, rows);
    }

    private static List<String> cells(String first, Stream<String> rest) {
        return Stream.concat(Stream.of(first), rest).toList();
    }

    static String text(@Nullable Double number) {
        return number == null ? "" : Numbers.text(number);
    }
}
