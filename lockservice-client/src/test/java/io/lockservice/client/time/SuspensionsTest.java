package io.lockservice.client.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SuspensionsTest {
    private static final long MS = 1_000_000;

    private long nanos = -5_000 * MS;
    private long wallMs = 1_700_000_000_000L;
    private final Deque<Long> heldUpMs = new ArrayDeque<>();
    private final Suspensions suspensions = new Suspensions(() -> nanos, this::readWall, OptionalLong::empty);

    /** The thread may be paused between reading the wall clock and the other clocks. */
    private long readWall() {
        long read = wallMs;
        long ms = heldUpMs.isEmpty() ? 0 : heldUpMs.remove();
        nanos += ms * MS;
        wallMs += ms;
        return read;
    }

    private long sleptMs(long monotonicMs, long wall) {
        nanos += monotonicMs * MS;
        wallMs += wall;
        return suspensions.getAsLong() / MS;
    }

    @Test
    void equalProgressOfBothClocksIsNoSuspension() {
        for (int turn = 0; turn < 1_000; turn++) {
            assertEquals(0, sleptMs(10, 10));
        }
    }

    @Test
    void aSuspensionIsCountedOnce() {
        sleptMs(10, 10);
        assertEquals(30_000, sleptMs(10, 30_010));
        assertEquals(30_000, sleptMs(10, 10));
        assertEquals(30_000, sleptMs(5_000, 5_000));
    }

    @Test
    void aPauseBetweenTheTwoClockReadingsIsNoSuspension() {
        sleptMs(10, 10);
        heldUpMs.addAll(List.of(3_000L));
        assertEquals(0, sleptMs(10, 10));
        assertEquals(0, sleptMs(10, 10));
        heldUpMs.addAll(List.of(0L, 3_000L, 2_000L));
        assertEquals(0, sleptMs(2_000, 2_000), "while it notes both");
        assertEquals(0, sleptMs(10, 10));
        assertEquals(30_000, sleptMs(10, 30_010));
    }

    @Test
    void severalShortSuspensionsCountTogether() {
        sleptMs(10, 10);
        assertEquals(0, sleptMs(10, 30));
        assertEquals(40, sleptMs(10, 30));
    }

    /** As on Windows: its wall clock moves every 15.6 ms. */
    @Test
    void aCoarseWallClockIsNoSuspension() {
        double[] wall = {wallMs};
        Suspensions coarse =
                new Suspensions(() -> nanos, () -> (long) (Math.floor(wall[0] / 15.625) * 15.625), OptionalLong::empty);
        for (int turn = 0; turn < 20_000; turn++) {
            nanos += 2 * MS;
            wall[0] += 2;
            assertEquals(0, coarse.getAsLong() / MS, "after ms: " + 2 * turn);
        }
    }

    @Test
    void theKernelsClockTellsAStepOfTheWallClockFromASuspension() {
        long[] uptimeMs = {717_540};
        Suspensions exact = new Suspensions(() -> nanos, () -> wallMs, () -> OptionalLong.of(uptimeMs[0] / 10 * 10));
        for (long stepMs : new long[] {3_600_000, -3_600_000, 500}) {
            wallMs += stepMs;
            assertEquals(0, exact.getAsLong());
        }
        wallMs += 30_000;
        uptimeMs[0] += 30_000;
        assertEquals(30_000, exact.getAsLong() / MS);
        uptimeMs[0] += 20_000;
        nanos += Suspensions.WINDOW_NANOS;
        assertEquals(49_000, exact.getAsLong() / MS, "also where the wall clock was set back meanwhile");
    }

    @Test
    void theWallClockIsBelievedWhereTheKernelsCannotBeRead() {
        Suspensions blind = new Suspensions(() -> nanos, () -> wallMs, OptionalLong::empty);
        wallMs += 30_000;
        assertEquals(30_000, blind.getAsLong() / MS);
    }

    @Test
    void readsWhatLinuxSaysOfItsUptime() {
        assertEquals(OptionalLong.of(717_540), KernelUptime.parse("717.54 253.67\n"));
    }

    @Test
    void settingTheWallClockBackHidesNoLaterSuspension() {
        sleptMs(10, 10);
        assertEquals(0, sleptMs(10, -3_600_000));
        assertEquals(20_000, sleptMs(10, 20_010));
    }

    @Test
    void clockDriftIsNoSuspension() {
        long slept = 0;
        for (int second = 0; second < 3_600; second++) {
            slept = sleptMs(1_000, second % 4 == 0 ? 1_001 : 1_000);
        }
        assertTrue(slept == 0, "ms: " + slept);
    }
}
