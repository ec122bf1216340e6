package io.lockservice.comparison.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class PaceTest {
    @Test
    void steadyClientsTakeTurnsAtEvenIntervals() {
        Pace pace = Pace.steady(1_000, 4);
        long firstNanos = pace.dueNanos(0, 0).orElseThrow();

        assertEquals(3_000_000, pace.dueNanos(3, 0).orElseThrow() - firstNanos);
        assertEquals(4_000_000, pace.dueNanos(0, 1).orElseThrow() - firstNanos);
        assertEquals(41_000_000, pace.dueNanos(1, 10).orElseThrow() - firstNanos);
    }
}
