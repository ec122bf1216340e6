package io.lockservice.comparison.result;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Map;

/**
 * What was measured once.
 *
 * @param servers how many servers the system had
 * @param size how much of what the workload varies, such as the number of clients
 */
public record Measurement(
        Product product, int servers, Phase phase, int round, String workload, int size, Map<Figure, Double> figures) {

    /** Ends the name of a workload that was measured with TLS. */
    public static final String WITH_TLS = ", TLS";

    /** If others use more of the processors than this, a measurement is disturbed. */
    private static final double MOST_OTHER_CORES = 0.15;

    /** Whether other processes had a part in the figures. */
    @JsonIgnore
    public boolean isDisturbed() {
        return figures.getOrDefault(Figure.OTHER_CORES, 0.0) > MOST_OTHER_CORES;
    }
}
