package io.lockservice.comparison.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReportTest {
    private static final List<Measurement> ALL = List.of(
            measured(Product.LOCKSERVICE, 1, 1_000),
            measured(Product.LOCKSERVICE, 64, 9_000),
            measured(Product.ETCD, 1, 250),
            measured(Product.ETCD, 64, 1_234),
            measured(Product.ZOOKEEPER, 1, 500),
            measured(Product.ZOOKEEPER, 64, 3_000));

    @TempDir
    private Path directory = Path.of("");

    @Test
    void theTablesHaveTheFiguresAndTheRatio() throws IOException {
        String text = write();
        assertEquals(text, Files.readString(directory.resolve("tables.md")));
        assertTrue(text.startsWith("2 processors · etcd 3\n"), text);
        assertTrue(text.contains("| lock pairs/s, 64 clients | 9,000 | 1,230 | 3,000 | 3 |  |\n"), text);
        assertTrue(text.contains("| locks | 64 | warm | etcd | 3 | 1,230 |\n"), text);
    }

    @Test
    void theCostsShowHowFastTheClientsAloneCouldBe() throws IOException {
        List<Measurement> measurements = List.of(
                measured(Product.LOCKSERVICE, 64, costs(6_000, 0.2, 0.1)),
                measured(Product.ZOOKEEPER, 64, costs(3_000, 0.45, 0.15)),
                measured(Product.LOCKSERVICE, 1, costs(500, 2, 0.3)));
        String text = Report.write(List.of(), measurements, directory.resolve("tables.md"));
        assertTrue(text.contains("--- |\n| locks, 64 | 200 + 100 |  | 450 + 150 | 6 |\n\n"), text);
    }

    @Test
    void theCellsPortIsComparedOnlyWithZooKeeper() throws IOException {
        assertFalse(write().contains("with ZooKeeper's clients"));
        List<Measurement> measurements = List.of(
                measured(Product.LOCKSERVICE, 64, 9_000),
                measured(Product.ETCD, 64, 4_500),
                measured(Product.ZOOKEEPER, 64, 3_000),
                measured(Product.ZOOKEEPER_PORT, 64, 6_000));
        String text = Report.write(List.of(), measurements, directory.resolve("tables.md"));
        assertTrue(text.contains("| lock pairs/s, 64 clients | 9,000 | 4,500 | 3,000 | 2 |  |\n"), text);
        assertTrue(text.contains("| lock pairs/s, 64 clients | 6,000 | 3,000 | 2 |  |\n"), text);
    }

    @Test
    void figuresWithTlsHaveTheirOwnRows() throws IOException {
        Measurement secured = new Measurement(
                Product.ETCD,
                Row.SERVERS,
                Phase.WARM,
                1,
                "locks" + Measurement.WITH_TLS,
                64,
                Map.of(Figure.PER_SECOND, 700.0));
        String text = Report.write(
                List.of(), List.of(measured(Product.ETCD, 64, 900), secured), directory.resolve("tables.md"));
        assertTrue(text.contains("| lock pairs/s, 64 clients |  | 900 |"), text);
        assertTrue(text.contains("| TLS: lock pairs/s, 64 clients |  | 700 |"), text);
    }

    @Test
    void theBoundOfTheLoopIsCalledACalculation() throws IOException {
        Measurement loop = measured(Product.LOCKSERVICE, 64, Map.of(Figure.LOOP_CPU_MS, 0.05));
        String text = Report.write(List.of(), List.of(loop), directory.resolve("tables.md"));
        assertTrue(text.contains("| locks, 64 | 50 | 20,000 |\n\nThe bound is a calculation"), text);
    }

    private String write() throws IOException {
        return Report.write(List.of("2 processors", "etcd 3"), ALL, directory.resolve("tables.md"));
    }

    private static Measurement measured(Product product, int clients, double perSecond) {
        return measured(product, clients, Map.of(Figure.PER_SECOND, perSecond));
    }

    private static Measurement measured(Product product, int clients, Map<Figure, Double> figures) {
        return new Measurement(product, Row.SERVERS, Phase.WARM, 1, "locks", clients, figures);
    }

    private static Map<Figure, Double> costs(double perSecond, double serverMs, double clientMs) {
        return Map.of(Figure.PER_SECOND, perSecond, Figure.SERVER_CPU_MS, serverMs, Figure.CLIENT_CPU_MS, clientMs);
    }
}
