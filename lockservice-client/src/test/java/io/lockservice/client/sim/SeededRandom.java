package io.lockservice.client.sim;

import java.util.List;
import java.util.SplittableRandom;

/** The random decisions of a run. */
final class SeededRandom {
    private final SplittableRandom random;

    SeededRandom(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean percent(int percent) {
        return random.nextInt(100) < percent;
    }

    /** A number from {@code least} to {@code most}, both included. */
    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    /** A time of up to {@code mostMs}. Half of them are as short as a few round trips, to hit calls that are on their way. */
    int timeMs(int mostMs) {
        return between(0, percent(50) ? Math.min(mostMs, 20) : mostMs);
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long seed() {
        return random.nextLong();
    }
}
