package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Cost;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The figures as tables in Markdown. */
record Tables(Summary summary) {
    private static final String MARK = "*";
    private static final String NOTHING = "";
    private static final double MICROS_PER_MS = 1_000;
    private static final double MS_PER_SECOND = 1_000;
    private static final List<Product> PRODUCTS = Product.WITH_OWN_CLIENTS;

    /** The warm figures of all systems, and the ratios of both phases. */
    String comparison() {
        return comparison(
                Phase.WARM,
                Stream.of("ratio", "ratio in the first minute"),
                row -> Stream.of(ratio(row, Phase.WARM), ratio(row, Phase.FIRST_MINUTE)));
    }

    /** The figures and ratios of the first minute. */
    String firstMinute() {
        return comparison(Phase.FIRST_MINUTE, Stream.of("ratio"), row -> Stream.of(ratio(row, Phase.FIRST_MINUTE)));
    }

    private interface Ratios {
        Stream<String> of(Row row);
    }

    private String comparison(Phase phase, Stream<String> titles, Ratios ratios) {
        List<List<String>> rows = Row.ALL.stream()
                .filter(row -> PRODUCTS.stream()
                        .anyMatch(each -> summary.ofAllRounds(row.key(each, phase), row.figure()) != null))
                .map(row -> cells(row.title(), each -> cell(row.key(each, phase), row.figure()), ratios.of(row)))
                .toList();
        return table(cells(NOTHING, Product::toString, titles), rows);
    }

    /** A row with one cell for each system in the middle. */
    private static List<String> cells(String first, Function<Product, String> ofSystem, Stream<String> last) {
        return Stream.of(Stream.of(first), PRODUCTS.stream().map(ofSystem), last)
                .flatMap(cells -> cells)
                .toList();
    }

    /** What ZooKeeper's clients get from a cell and from ZooKeeper. Empty if the cell's port was not measured. */
    String zooKeeperClients() {
        Product port = Product.ZOOKEEPER_PORT;
        List<Product> rival = List.of(Product.ZOOKEEPER);
        List<List<String>> rows = Row.ALL.stream()
                .filter(row -> Arrays.stream(Phase.values())
                        .anyMatch(phase -> summary.ofAllRounds(row.key(port, phase), row.figure()) != null))
                .map(row -> List.of(
                        row.title(),
                        cell(row.key(port, Phase.WARM), row.figure()),
                        cell(row.key(Product.ZOOKEEPER, Phase.WARM), row.figure()),
                        text(summary.ratio(row, Phase.WARM, port, rival)),
                        text(summary.ratio(row, Phase.FIRST_MINUTE, port, rival))))
                .toList();
        List<String> titles = List.of(
                "with ZooKeeper's clients",
                port.toString(),
                Product.ZOOKEEPER.toString(),
                "ratio",
                "ratio in the first minute");
        return rows.isEmpty() ? NOTHING : "\n" + table(titles, rows);
    }

    /** The CPU time of servers and clients for one operation, for the rows in which CPU time is the limit. */
    String costs() {
        List<List<String>> rows = Row.ALL.stream()
                .filter(Row::isLimitedByCpu)
                .filter(row ->
                        PRODUCTS.stream().anyMatch(each -> !cost(row, each).isEmpty()))
                .map(row -> cells(
                        row.workload() + ", " + row.size(),
                        each -> cost(row, each),
                        Stream.of(text(summary.ratioWithFreeServers(row)))))
                .toList();
        List<String> titles = cells(
                "µs of CPU time, servers + clients",
                Product::toString,
                Stream.of("ratio if the replicas cost nothing"));
        return rows.isEmpty() ? NOTHING : "\n" + table(titles, rows);
    }

    private String cost(Row row, Product product) {
        Key key = row.key(product, Phase.WARM);
        Double servers = summary.ofAllRounds(key, Figure.SERVER_CPU_MS);
        Double clients = summary.ofAllRounds(key, Figure.CLIENT_CPU_MS);
        return servers == null || clients == null
                ? NOTHING
                : Numbers.text(servers * MICROS_PER_MS) + " + " + Numbers.text(clients * MICROS_PER_MS);
    }

    /** The CPU time of the leader's replica loop for one operation, and the throughput at which that would fill a core. */
    String loop() {
        List<List<String>> rows = new ArrayList<>();
        for (Row row : Row.ALL) {
            Double ms = summary.ofAllRounds(row.key(Product.LOCKSERVICE, Phase.WARM), Figure.LOOP_CPU_MS);
            if (ms != null && row.isLimitedByCpu()) {
                rows.add(List.of(
                        row.workload() + ", " + row.size(), text(ms * MICROS_PER_MS), text(MS_PER_SECOND / ms)));
            }
        }
        List<String> titles = List.of("the leader's replica loop", "µs of CPU time", "calculated bound, per second");
        return rows.isEmpty()
                ? NOTHING
                : "\n" + table(titles, rows)
                        + "\nThe bound is a calculation, not a measurement: one second divided by the loop's time.\n";
    }

    /** What lockservice has used CPU time for, with one row for each workload and size. Empty if it was not profiled. */
    String profile() {
        List<Figure> shares = Arrays.stream(Cost.values()).map(Cost::figure).toList();
        List<List<String>> rows = summary.measurements().stream()
                .filter(each -> each.figures().keySet().containsAll(shares))
                .map(Key::of)
                .distinct()
                .map(key -> Stream.concat(
                                Stream.of(key.workload() + ", " + key.size() + ", " + key.phase()),
                                shares.stream().map(share -> cell(key, share).replace(MARK, NOTHING)))
                        .toList())
                .toList();
        Stream<String> titles =
                Stream.concat(Stream.of("% of the CPU time"), shares.stream().map(Figure::toString));
        return rows.isEmpty() ? NOTHING : "\n" + table(titles.toList(), rows);
    }

    /** Every figure of every system. */
    String details() {
        List<Figure> figures = Arrays.stream(Figure.values())
                .filter(figure -> summary.measurements().stream()
                        .anyMatch(each -> each.figures().containsKey(figure)))
                .toList();
        List<List<String>> rows = summary.measurements().stream()
                .map(Key::of)
                .distinct()
                .sorted(Comparator.comparing(Key::phase)
                        .thenComparing(Key::workload)
                        .thenComparing(Key::size))
                .map(key -> Stream.concat(
                                Stream.of(key.workload(), key.size(), key.phase(), key.product(), key.servers())
                                        .map(Object::toString),
                                figures.stream().map(figure -> cell(key, figure)))
                        .toList())
                .toList();
        Stream<String> titles = Stream.of("workload", "size", "phase", "system", "servers");
        return table(
                Stream.concat(titles, figures.stream().map(Figure::toString)).toList(), rows);
    }

    private String cell(Key key, Figure figure) {
        Double value = summary.ofAllRounds(key, figure);
        return value == null ? NOTHING : Numbers.text(value) + (summary.isDisturbed(key) ? MARK : NOTHING);
    }

    private String ratio(Row row, Phase phase) {
        return text(summary.ratio(row, phase));
    }

    private static String text(@Nullable Double number) {
        return number == null ? NOTHING : Numbers.text(number);
    }

    private static String table(List<String> titles, List<List<String>> rows) {
        StringBuilder text = new StringBuilder(line(titles)).append(line(Collections.nCopies(titles.size(), "---")));
        rows.forEach(row -> text.append(line(row)));
        return text.toString();
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
