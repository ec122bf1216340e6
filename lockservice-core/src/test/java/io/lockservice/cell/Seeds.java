package io.lockservice.cell;

import java.util.List;
import java.util.function.LongToIntFunction;
import java.util.stream.LongStream;

/** The seeds of the tests with random commands. {@code -Dcell.seeds} sets their number, and {@code -Dcell.firstSeed} the first. */
public final class Seeds {
    private Seeds() {}

    public static List<Long> all() {
        long first = Long.getLong("cell.firstSeed", 1);
        long count = Long.getLong("cell.seeds", Boolean.getBoolean("tests.long") ? 30 : 10);
        return LongStream.range(first, first + count).boxed().toList();
    }

    /** Runs each seed, and adds up the results. A failure says how to repeat it. */
    public static int sum(LongToIntFunction run) {
        int sum = 0;
        for (long seed : all()) {
            try {
                sum += run.applyAsInt(seed);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("repeat this with -Dcell.seeds=1 -Dcell.firstSeed=" + seed, e);
            }
        }
        return sum;
    }
}
