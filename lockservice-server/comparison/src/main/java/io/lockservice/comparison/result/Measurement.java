package io.lockservice.comparison.result;

import java.util.Map;

/**
 * What one turn has measured.
 *
 * @param size how many clients, files or other things there were
 */
public record Measurement(
        Run run, Product product, Language language, Subject subject, int size, Map<Figure, Double> figures) {
    /** Whether both are turns of the same figures. */
    public boolean isLike(Measurement other) {
        return product == other.product && language == other.language && subject == other.subject && size == other.size;
    }
}
