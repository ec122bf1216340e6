package io.lockservice.checkpoint;

import io.lockservice.cell.CommandFailed;
import io.lockservice.cell.StateMachine;
import io.lockservice.check.Check;
import io.lockservice.log.Configuration;
import java.util.List;

/**
 * The initial state of a cell that is bootstrapped from a backup. Revisions, epochs, tokens, slots and all other counters of
 * a cell must never decrease, and nobody knows which values they had when the old cell was lost. So all counters
 * continue from a number that depends only on the clock: {@value #PER_MS} for each millisecond since the start of 2026.
 * No cell counts at such a rate for long, so this number is higher than any that was issued before. That is true for
 * every backup, and even if it was restored before: a millisecond later the number is higher again.
 *
 * <p>The slot increases too. So a replica of the old cell cannot replace the new log with its own, even in a version without cell ids.
 *
 * <p>All sessions end. Since the backup a client may have released one lock and acquired another with the same session.
 * If the session continued, it would hold the first lock and not the second, on which the client relies. As the session
 * has ended, the client learns that at its next keep-alive and opens a new one.
 *
 * @param checkpoint the checkpoint from which the first replica starts
 * @param rises the counters that were increased
 * @param endedSessions number of sessions in the backup
 * @param freedLocks number of locks that they held or waited for
 */
public record StateFromBackup(Checkpoint checkpoint, List<Rise> rises, int endedSessions, int freedLocks) {
    /**
     * Numbers per millisecond. With this rate they stay below 2<sup>53</sup>, which any JSON parser reads exactly,
     * until 2304.
     */
    public static final long PER_MS = 1 << 10;

    /** 2026-01-01T00:00:00Z. */
    private static final long START_UNIX_MS = 1_767_225_600_000L;

    /** A counter that had the value {@code from} in the backup and continues after {@code to}. */
    public record Rise(String counter, long from, long to) {}

    /**
     * The number after which the counters continue if a backup is restored at this time.
     *
     * @param unixMs wall clock, milliseconds since 1970
     */
    public static long numberAt(long unixMs) {
        return (unixMs - START_UNIX_MS) * PER_MS;
    }

    /** The first millisecond whose {@link #numberAt} is above all numbers in {@code backup}. */
    public static long earliestUnixMs(RestoredCheckpoint backup) {
        return START_UNIX_MS + Math.floorDiv(highestNumber(backup), PER_MS) + 1;
    }

    private static long highestNumber(RestoredCheckpoint backup) {
        return Math.max(backup.slot(), backup.state().highestNumber());
    }

    /**
     * Creates the initial state of a cell from {@code backup}, whose own state must not be used afterwards.
     *
     * @param configuration the members of the new cell
     * @param unixMs the current time, not before {@link #earliestUnixMs}
     * @throws CommandFailed if the sessions cannot be ended, or the unfinished work cannot be done
     */
    public static StateFromBackup of(RestoredCheckpoint backup, Configuration configuration, long unixMs) {
        Check.that(
                unixMs >= earliestUnixMs(backup),
                "the new numbers are above those in the backup",
                unixMs,
                earliestUnixMs(backup));
        long number = numberAt(unixMs);
        StateMachine state = backup.state();
        List<Rise> rises = List.of(
                new Rise("revision", state.revision(), number),
                new Rise("epoch", state.epoch(), number),
                new Rise("token", state.lastToken(), number),
                new Rise("place in a queue", state.lastTicket(), number),
                new Rise("slot of the log", backup.slot(), number));
        int sessions = state.sessionCount();
        int locks = state.lockCount();
        try {
            state.riseTo(number);
        } catch (OutOfMemoryError tooSmall) {
            // That is no fault of the backup.
            throw tooSmall;
        } catch (RuntimeException | Error thrown) {
            throw CommandFailed.inRestore(backup.slot(), thrown);
        }
        return new StateFromBackup(new Checkpoint(number, configuration, state.snapshot()), rises, sessions, locks);
    }
}
