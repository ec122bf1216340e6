package io.lockservice.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class LogThrottleTest {
    private static final long PERIOD_NANOS = 1_000_000_000;

    private long nowNanos = -5 * PERIOD_NANOS;
    private final LogThrottle throttle = new LogThrottle(1_000, 3, 2, () -> nowNanos);

    @Test
    void aNoisySubjectDoesNotHideAnother() {
        assertTrue(throttle.isDue("a"));
        assertTrue(throttle.isDue("a"));
        assertFalse(throttle.isDue("a"));
        assertTrue(throttle.isDue("b"));
        assertFalse(throttle.isDue("c"));
        assertEquals(2, throttle.takeLeftOut());
        assertEquals(0, throttle.takeLeftOut());
    }

    @Test
    void aPeriodBeginsWithItsFirstLine() {
        nowNanos += PERIOD_NANOS / 2;
        throttle.isDue("a");
        throttle.isDue("a");
        nowNanos += PERIOD_NANOS - 1;
        assertFalse(throttle.isPeriodOver());
        assertFalse(throttle.isDue("a"));
        nowNanos++;
        assertTrue(throttle.isPeriodOver());
        assertTrue(throttle.isDue("a"));
    }
}
