package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The rule for growth, on two hours with a sample of threads each minute. */
class CurveTest {
    private static boolean grows(IntToLongFunction threads) {
        return curve(120, 60, threads).keepsGrowing();
    }

    private static Curve curve(int count, long everySeconds, IntToLongFunction threads) {
        List<Curve.Sample> samples = IntStream.range(0, count)
                .mapToObj(each -> new Curve.Sample(each * everySeconds, threads.applyAsLong(each)))
                .toList();
        return new Curve("replica 1", Resource.THREADS, samples);
    }

    @Test
    void aSlowLeakGrowsEvenBelowLargeSwings() {
        assertTrue(grows(minute -> minute / 10));
        assertTrue(grows(minute -> minute / 10 + minute % 5 * 100L));
    }

    @Test
    void aLeakThatOnlyTheLastThirdShowsGrows() {
        assertTrue(grows(minute -> minute < 80 ? minute % 4 : minute - 80));
    }

    @Test
    void warmingUpSwingsAndOneStepAreNoGrowth() {
        assertFalse(grows(minute -> Math.min(minute, 50)));
        assertFalse(grows(minute -> minute % 10 * 100L));
        assertFalse(grows(minute -> minute < 90 ? 10 : 100));
    }

    @Test
    void aRiseWithinTheToleranceIsNoGrowth() {
        assertFalse(grows(minute -> minute / 15));
    }

    @Test
    void aShortRunFindsOnlyLargerLeaks() {
        assertFalse(curve(120, 1, second -> second / 10).keepsGrowing());
        assertTrue(curve(120, 1, second -> second / 3).keepsGrowing());
    }

    @Test
    void tooFewSamplesDoNotPass() {
        assertThrows(AssertionError.class, curve(8, 60, minute -> 1)::keepsGrowing);
    }
}
