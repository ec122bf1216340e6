package io.lockservice.comparison.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TallyTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    @Test
    void onlyWhatEndsWhileItIsOpenCounts() {
        Tally tally = new Tally(2);
        long before = System.nanoTime();
        tally.ended(0, before, before, null);
        tally.open();
        long within = System.nanoTime();
        tally.ended(0, before, within, null);
        tally.ended(1, within, within, null);
        tally.ended(1, within, within, null);
        tally.ended(1, within, within, new IllegalStateException("refused"));
        tally.close();
        // It counts as one that took long, but not as one that was done in time.
        tally.ended(0, within, within + 1_000 * MS, null);
        assertEquals(3, tally.operations());
        assertEquals(1, tally.failures());
        assertEquals(2.0, tally.unfairness());
        assertEquals(1_000, tally.latencyMs(100), 1);
    }
}
