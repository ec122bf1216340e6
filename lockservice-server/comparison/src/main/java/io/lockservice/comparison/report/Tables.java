package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Subject;
import java.util.List;
import java.util.function.Function;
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
                        "The bound for a larger machine",
                        loop(),
                        "The bound is a calculation, not a measurement: one second divided by the time of the leader's loop.")
                + section(
                        "With equal shares of CPU time",
                        comparison(Rows.SCALING, OWN, RIVALS) + gains(),
                        "The shares stand in for separate machines. etcd keeps its three servers in all rows, because its learners serve no linearizable reads.")
                + section("Clients that stay at their own replica", tuning(), "")
                + section(
                        "2,000 clients connect at once",
                        comparison(Rows.STORM, List.of(Product.LOCKSERVICE, Product.BORINGSSL), RIVALS),
                        "")
                + section("Starts, watchers and failures", comparison(Rows.EVENTS, OWN, RIVALS), "")
                + section(
                        "ZooKeeper's clients on a cell",
                        comparison(Rows.PORT, List.of(Product.ZOOKEEPER_PORT), List.of(Product.ZOOKEEPER)),
                        "")
                + section("The registry beside Consul", comparison(Rows.REGISTRY, OWN, List.of(Product.CONSUL)), "");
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
                        own.stream().map(each -> each == own.get(0) ? "ratio" : "ratio " + each)));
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

    private String loop() {
        return table(
                List.of("", "µs", "calculated bound, a second", "µs with TLS", "calculated bound with TLS"),
                List.of(
                        bounds("a lock and its release", Subject.LOCKS, Subject.TLS_LOCKS),
                        bounds("a write", Subject.WRITES, Subject.TLS_WRITES),
                        bounds("a read", Subject.READS, Subject.TLS_READS)));
    }

    private List<String> bounds(String title, Subject... subjects) {
        return cells(title, Stream.of(subjects).flatMap(subject -> {
            Double ms = summary.of(Product.LOCKSERVICE, subject, Figure.LOOP_CPU_MS);
            return ms == null ? Stream.of("", "") : Stream.of(text(ms * 1_000), text(1_000 / ms));
        }));
    }

    private String gains() {
        List<Product> all = Stream.concat(OWN.stream(), RIVALS.stream()).toList();
        Function<Subject, Stream<String>> gains =
                subject -> all.stream().map(each -> text(summary.gain(each, subject, Subject.LIMITED_READS_AT_LEADER)));
        return table(
                cells("against all at the leader", all.stream().map(Product::toString)),
                List.of(
                        cells("three servers", gains.apply(Subject.LIMITED_READS_SPREAD)),
                        cells("with two observers", gains.apply(Subject.LIMITED_READS_WITH_OBSERVERS))));
    }

    private String tuning() {
        return table(
                List.of("", "at the leader", "spread over three", "ratio"),
                List.of(
                        spread(
                                "reads a second, equal shares",
                                Subject.LIMITED_READS_AT_LEADER,
                                Subject.LIMITED_READS_SPREAD),
                        spread(
                                "writes a second, equal shares",
                                Subject.LIMITED_WRITES_AT_LEADER,
                                Subject.LIMITED_WRITES_SPREAD),
                        spread("reads a second, no limits", Subject.READS_AT_LEADER, Subject.READS_SPREAD),
                        spread("writes a second, no limits", Subject.WRITES_AT_LEADER, Subject.WRITES_SPREAD)));
    }

    private List<String> spread(String title, Subject atLeader, Subject spread) {
        return List.of(
                title,
                summary.cell(Product.LOCKSERVICE, atLeader, Figure.PER_SECOND),
                summary.cell(Product.LOCKSERVICE, spread, Figure.PER_SECOND),
                text(summary.gain(Product.LOCKSERVICE, spread, atLeader)));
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
