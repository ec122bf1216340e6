package io.lockservice.cell;

import java.util.function.LongFunction;

/** Runs one seed of the random tests of the history, and returns the test that fails, or nothing. Loaded together with a mutant. */
public final class HistoryProperties implements LongFunction<String> {
    /** Called by reflection. */
    public HistoryProperties() {}

    @Override
    public String apply(long seed) {
        String running = RandomProtectionTest.class.getSimpleName();
        try {
            RandomProtectionTest.live(seed);
            running = RandomHistoryTest.class.getSimpleName();
            new RandomHistoryTest().live(seed);
            return "";
        } catch (AssertionError violated) {
            return running;
        }
    }
}
