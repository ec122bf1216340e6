package io.lockservice.comparison.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SummaryTest {
    private static final Row LOCKS = new Row("locks", "locks", 64, Figure.PER_SECOND);
    private static final Row LATENCY = new Row("latency", "locks", 64, Figure.P99_MS);
    private static final Key OWN = LOCKS.key(Product.LOCKSERVICE, Phase.WARM);

    @Test
    void theMedianIsTheMiddleOfTheRounds() {
        assertEquals(
                20.0, new Summary(List.of(own(90, 0), own(10, 0), own(20, 0))).ofAllRounds(OWN, Figure.PER_SECOND));
        assertEquals(15.0, new Summary(List.of(own(20, 0), own(10, 0))).ofAllRounds(OWN, Figure.PER_SECOND));
        assertNull(new Summary(List.of()).ofAllRounds(OWN, Figure.PER_SECOND));
    }

    @Test
    void oneRoundWithLostSessionsShows() {
        Summary storms = new Summary(Stream.of(0.0, 60.0, 0.0)
                .map(lost -> measured(Product.LOCKSERVICE, Map.of(Figure.LOST_SESSIONS, lost)))
                .toList());
        assertEquals(60.0, storms.ofAllRounds(OWN, Figure.LOST_SESSIONS));
    }

    @Test
    void disturbedRoundsCountAndAreMarkedIfTheyAreTheMajority() {
        Summary mixed = new Summary(List.of(own(10, 0.5), own(30, 0.1), own(20, 0.1)));
        assertEquals(20.0, mixed.ofAllRounds(OWN, Figure.PER_SECOND));
        assertFalse(mixed.isDisturbed(OWN));
        Summary disturbed = new Summary(List.of(own(10, 0.5), own(30, 0.1), own(20, 0.5)));
        assertEquals(20.0, disturbed.ofAllRounds(OWN, Figure.PER_SECOND));
        assertTrue(disturbed.isDisturbed(OWN));
    }

    @Test
    void theRatioIsToTheBetterRival() {
        Summary all = new Summary(Stream.of(
                        measured(Product.LOCKSERVICE, 600, 5),
                        measured(Product.ETCD, 100, 20),
                        measured(Product.ZOOKEEPER, 300, 50))
                .toList());
        assertEquals(2.0, all.ratio(LOCKS, Phase.WARM));
        assertEquals(4.0, all.ratio(LATENCY, Phase.WARM));
        assertNull(all.ratio(LOCKS, Phase.FIRST_MINUTE));
    }

    @Test
    void thereIsNoRatioWithoutARival() {
        assertNull(new Summary(List.of(own(600, 0))).ratio(LOCKS, Phase.WARM));
    }

    private static Measurement own(double perSecond, double otherCores) {
        return measured(Product.LOCKSERVICE, Map.of(Figure.PER_SECOND, perSecond, Figure.OTHER_CORES, otherCores));
    }

    private static Measurement measured(Product product, double perSecond, double p99Ms) {
        return measured(product, Map.of(Figure.PER_SECOND, perSecond, Figure.P99_MS, p99Ms));
    }

    private static Measurement measured(Product product, Map<Figure, Double> figures) {
        return new Measurement(product, Row.SERVERS, Phase.WARM, 1, "locks", 64, figures);
    }
}
