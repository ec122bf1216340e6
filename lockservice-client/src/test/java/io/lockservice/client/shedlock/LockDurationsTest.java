package io.lockservice.client.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.virtual.ReplicaMode;
import io.lockservice.client.virtual.ThreadedProgram;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long the cell keeps a lock of ShedLock. Uses virtual time, but ShedLock subtracts the real time that a call takes. */
@Tag("long")
class LockDurationsTest {
    private static final Duration DURATION = Duration.ofMinutes(10);
    private static final long TOLERANCE_MS = 30_000;

    @AutoClose
    private final ThreadedProgram program = new ThreadedProgram();

    private final LockServiceLockProvider provider = LockServiceLockProvider.of(program.client, "one");

    private FencedSimpleLock locked(Duration atMost, Duration atLeast) {
        LockConfiguration task = new LockConfiguration(ClockProvider.now(), "task", atMost, atLeast);
        return (FencedSimpleLock) program.get(() -> provider.lock(task)).orElseThrow();
    }

    private void assertHeldForTheDuration(FencedSimpleLock lock) {
        program.pass(DURATION.toMillis() - TOLERANCE_MS);
        assertTrue(program.isLocked(lock.name()));
        program.pass(2 * TOLERANCE_MS);
        assertFalse(program.isLocked(lock.name()));
    }

    @Test
    void aProgramThatIsGoneKeepsItsLockForItsTimeAndNoLonger() {
        FencedSimpleLock lock = locked(DURATION, Duration.ZERO);
        program.network(ReplicaMode.SILENT);
        assertHeldForTheDuration(lock);
    }

    @Test
    void aLockUnlockedTooSoonIsKeptByTheCellAlsoForAProgramThatIsGone() {
        FencedSimpleLock lock = locked(Duration.ofHours(1), DURATION);
        program.run(lock::unlock);
        program.network(ReplicaMode.SILENT);
        assertHeldForTheDuration(lock);
    }

    /** A job that takes longer than lockAtMostFor would otherwise run twice. */
    @Test
    void anExtendedLockOutlivesItsFirstDuration() {
        FencedSimpleLock first = locked(Duration.ofMinutes(2), Duration.ZERO);
        SimpleLock longer =
                program.get(() -> first.extend(DURATION, Duration.ZERO)).orElseThrow();
        assertEquals(
                first.token(), assertInstanceOf(FencedSimpleLock.class, longer).token());
        assertHeldForTheDuration(first);
        assertTrue(locked(DURATION, Duration.ZERO).token() > first.token());
        program.run(longer::unlock);
        assertTrue(program.isLocked(first.name()), "a lock that was lost is not released");
    }
}
