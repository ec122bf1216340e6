package io.lockservice.comparison.report;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Run;
import io.lockservice.comparison.result.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReportTest {
    private static final Run RUN = new Run(1, List.of("2 cores", "etcd 3"));

    private final List<Measurement> all = new ArrayList<>();

    @Test
    void aFigureIsTheMedianOfItsTurns() {
        rates(Product.LOCKSERVICE, Subject.LOCKS, 90, 10, 20);
        rates(Product.ETCD, Subject.LOCKS, 20, 10);
        assertHas("- 2 cores\n- etcd 3\n\n");
        assertHas("| the same with 64 clients | 20 | 15 | | |\n");
    }

    @Test
    void theRatioIsToTheBetterRival() {
        add(
                Product.LOCKSERVICE,
                Subject.WRITES,
                Map.of(Figure.PER_SECOND, 600.0, Figure.SERVER_CPU_MS, 5.0, Figure.P99_MS, 7.0));
        add(Product.ETCD, Subject.WRITES, Map.of(Figure.PER_SECOND, 100.0, Figure.SERVER_CPU_MS, 20.0));
        add(Product.ZOOKEEPER, Subject.WRITES, Map.of(Figure.PER_SECOND, 300.0, Figure.SERVER_CPU_MS, 50.0));
        assertHas("| 600 (7) | 100 | 300 | 2 |\n");
        assertHas("| 5 | 20 | 50 | 4 |\n");
    }

    @Test
    void theCellsPortIsComparedOnlyWithZooKeeper() {
        rates(Product.ETCD, Subject.LOCKS, 4_500);
        rates(Product.ZOOKEEPER, Subject.LOCKS, 3_000);
        rates(Product.ZOOKEEPER_PORT, Subject.LOCKS, 6_000);
        assertHas("| the same with 64 clients | 6,000 | 3,000 | 2 |\n");
    }

    @Test
    void figuresWithTlsHaveTheirOwnRows() {
        rates(Product.ETCD, Subject.LOCKS, 900);
        rates(Product.ETCD, Subject.TLS_LOCKS, 700);
        assertHas("| the same with 64 clients | | 900 | | |\n| the same with 64 clients and TLS | | 700 |");
    }

    @Test
    void fewerSyncsAreBetter() {
        add(Product.LOCKSERVICE, Subject.SLOW_WRITES_ALONE, Map.of(Figure.SYNCS, 1.1));
        add(Product.ETCD, Subject.SLOW_WRITES_ALONE, Map.of(Figure.SYNCS, 3.3));
        add(Product.ZOOKEEPER, Subject.SLOW_WRITES_ALONE, Map.of(Figure.SYNCS, 2.2));
        assertHas("| latency of a single write, in syncs | 1.1 | 3.3 | 2.2 | 2 |");
    }

    @Test
    void oneStormWithLostSessionsShows() {
        Stream.of(0.0, 60.0, 0.0)
                .forEach(lost -> add(Product.BORINGSSL, Subject.STORM, Map.of(Figure.LOST_SESSIONS, lost)));
        assertHas("| lost sessions | | 60 |");
    }

    @Test
    void aFigureIsMarkedIfMostTurnsWereDisturbedOrCold() {
        Stream.of(0.5, 0.1, 0.1)
                .forEach(cores -> add(
                        Product.LOCKSERVICE, Subject.READS, Map.of(Figure.PER_SECOND, 1.0, Figure.OTHER_CORES, cores)));
        Stream.of(0.5, 0.1, 0.5)
                .forEach(cores ->
                        add(Product.ETCD, Subject.READS, Map.of(Figure.PER_SECOND, 2.0, Figure.OTHER_CORES, cores)));
        add(Product.ZOOKEEPER, Subject.READS, Map.of(Figure.PER_SECOND, 4.0, Figure.COMPILING_PERCENT, 11.0));
        assertHas("| 1 | 2\\* | 4† | 0.25 |");
        assertHas("\n† Java's compilers");
    }

    @Test
    void calculationsAreCalledSo() {
        add(Product.LOCKSERVICE, Subject.LIMITED_READS_AT_LEADER, Map.of(Figure.CALCULATED_PER_SECOND, 100.0));
        add(Product.LOCKSERVICE, Subject.LIMITED_READS_SPREAD, Map.of(Figure.CALCULATED_PER_SECOND, 250.0));
        assertHas("at the leader | 100‡ |");
        assertHas("| spread over three servers | 250‡ |");
        assertHas("calculated from the busiest server");
    }

    @Test
    void otherSizesAreOnlyInTheDetails() {
        Report report = new Report(List.of(
                new Measurement(RUN, Product.ETCD, Language.JAVA, Subject.LOCKS, 5, Map.of(Figure.PER_SECOND, 77.0))));
        assertFalse(report.tables().contains("|"));
        assertTrue(report.details().contains("| locks | 5 | etcd | Java | 77 |"));
    }

    @Test
    void eachLanguageHasItsOwnTableWithTheCpuTimeOfItsClients() {
        rates(Product.LOCKSERVICE, Subject.LOCKS, 9_000);
        all.add(new Measurement(
                RUN,
                Product.LOCKSERVICE,
                Language.GO,
                Subject.LOCKS,
                64,
                Map.of(Figure.PER_SECOND, 600.0, Figure.CLIENT_CPU_MS, 2.0)));
        all.add(new Measurement(
                RUN,
                Product.ETCD,
                Language.GO,
                Subject.LOCKS,
                64,
                Map.of(Figure.PER_SECOND, 200.0, Figure.CLIENT_CPU_MS, 1.0)));
        assertHas("| the same with 64 clients | 9,000 | | | |\n");
        assertHas("| the same with 64 callers | 600 | 200 | 3 | 2 | 1 | 0.5 |\n");
        assertFalse(new Report(all).tables().contains("Python"));
    }

    private void rates(Product product, Subject subject, double... rates) {
        for (double rate : rates) {
            add(product, subject, Map.of(Figure.PER_SECOND, rate));
        }
    }

    private void add(Product product, Subject subject, Map<Figure, Double> figures) {
        all.add(new Measurement(RUN, product, Language.JAVA, subject, subject.size(), figures));
    }

    private void assertHas(String part) {
        String text = new Report(all).tables();
        assertTrue(text.contains(part), text);
    }
}
