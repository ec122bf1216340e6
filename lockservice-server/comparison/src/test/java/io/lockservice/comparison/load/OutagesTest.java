package io.lockservice.comparison.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class OutagesTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @Test
    void theLongestTimeWithoutASuccessCounts() {
        Outages outages = new Outages(2);
        outages.ended(0, 0, System.nanoTime(), null);
        outages.begin();
        long begin = System.nanoTime();
        outages.ended(0, begin, begin + SECOND, new IllegalStateException("no answer"));
        outages.ended(0, begin, begin + 20 * SECOND, null);
        outages.ended(0, begin, begin + 30 * SECOND, null);
        outages.ended(1, begin, begin + 50 * SECOND, null);
        assertEquals(20, outages.ofAll(), 1);
        assertEquals(50, outages.ofTheSlowest(), 1);
        assertFalse(outages.areOver());
    }
}
