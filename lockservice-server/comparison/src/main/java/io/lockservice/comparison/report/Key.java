package io.lockservice.comparison.report;

import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;

/** What measurements of several rounds have in common. */
record Key(Product product, int servers, Phase phase, String workload, int size) {
    static Key of(Measurement measured) {
        return new Key(measured.product(), measured.servers(), measured.phase(), measured.workload(), measured.size());
    }
}
