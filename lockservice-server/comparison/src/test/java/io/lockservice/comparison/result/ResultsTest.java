package io.lockservice.comparison.result;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultsTest {
    @Test
    void aFileKeepsEveryMeasurement(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("results.json");
        Results results = Results.read(file).with(turn(1, Product.ETCD)).with(turn(1, Product.ETCD));
        results.write(file);
        assertEquals(2, results.measurements().size());
        assertEquals(results, Results.read(file));
    }

    @Test
    void aLaterRunReplacesOnlyWhatItMeasures() {
        Results first = new Results(List.of(turn(1, Product.ETCD), turn(1, Product.LOCKSERVICE)));
        assertEquals(
                List.of(turn(1, Product.ETCD), turn(2, Product.LOCKSERVICE)),
                first.with(turn(2, Product.LOCKSERVICE)).measurements());
    }

    @Test
    void aLaterRunKeepsOtherLanguages() {
        List<Measurement> both = List.of(turn(1, Product.ETCD), turn(2, Product.ETCD, Language.GO));
        assertEquals(both, new Results(both.subList(0, 1)).with(both.get(1)).measurements());
    }

    private static Measurement turn(int run, Product product) {
        return turn(run, product, Language.JAVA);
    }

    private static Measurement turn(int run, Product product, Language language) {
        return new Measurement(
                new Run(run, List.of("2 cores")), product, language, Subject.LOCKS, 64, Map.of(Figure.P99_MS, 1.5));
    }
}
