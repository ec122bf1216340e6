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
        Measurement first =
                new Measurement(Product.ETCD, 3, Phase.WARM, 2, "locks", 64, Map.of(Figure.OTHER_CORES, 0.5));
        Measurement second =
                new Measurement(Product.LOCKSERVICE, 5, Phase.FIRST_MINUTE, 1, "reads", 1, Map.of(Figure.P99_MS, 1.5));
        Results results = new Results(List.of("2 processors"), List.of(first)).with(second);
        Path file = directory.resolve("results.json");
        results.write(file);
        assertEquals(results, Results.read(file));
    }
}
