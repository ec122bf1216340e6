package io.lockservice.server.backup;

import io.lockservice.cell.CommandFailed;
import io.lockservice.cell.StateMachine;
import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.checkpoint.RestoredCheckpoint;
import io.lockservice.log.ChosenLog;
import io.lockservice.log.LogEntry;
import io.lockservice.server.storage.OfflineDataReader;
import java.io.IOException;
import java.util.List;

/**
 * The point of the log before which a backup ends. A slot is left out as a whole, because no client has seen the state within one.
 *
 * @param slot the first slot to leave out, or {@link #NONE}
 * @param timeMs the first time to leave out, in milliseconds since 1970, or {@link #NONE}
 */
record BackupCutoff(long slot, long timeMs) {
    static final long NONE = Long.MAX_VALUE;

    /** Leaves out nothing that is known to be chosen. */
    static final BackupCutoff END = new BackupCutoff(NONE, NONE);

    /**
     * Computes the state before this point.
     *
     * @throws BackupRefused if {@code data} do not have that state. An older state is never returned in its place
     * @throws CommandFailed if a command before this point throws
     */
    RestoredCheckpoint stateIn(OfflineDataReader data) throws IOException {
        // Ends at the latest with the empty state of slot 0.
        for (long startSlot : data.startSlots().headSet(slot, false).descendingSet()) {
            RestoredCheckpoint start = data.stateAfter(startSlot);
            if (start != null && start.state().timeMs() < timeMs) {
                LoggedClocks clocks =
                        new LoggedClocks(timeMs, start.slot(), start.state().timeMs());
                ChosenLog log = data.readLog(start, entry -> applyIfBefore(entry, start.state()));
                refuseUnlessReached(data, log, start.state().timeMs());
                if (timeMs != NONE) {
                    data.readLog(start, clocks::read);
                    clocks.refuseIfInDoubt();
                }
                return new RestoredCheckpoint(log.slot(), log.configuration(), start.state());
            }
        }
        throw new BackupRefused("no cell has a state before that point");
    }

    private boolean applyIfBefore(LogEntry entry, StateMachine state) {
        if (entry.slot() >= slot) {
            return false;
        }
        try {
            List<Command> commands =
                    entry.value().commands().stream().map(CommandCodec::decode).toList();
            if (commands.stream().anyMatch(each -> each instanceof Command.SetTime time && time.ms() >= timeMs)) {
                return false;
            }
            commands.forEach(state::apply);
            return true;
        } catch (OutOfMemoryError tooSmall) {
            // That is no fault of the command, and the backup must not end before it.
            throw tooSmall;
        } catch (RuntimeException | Error thrown) {
            throw CommandFailed.inSlot(entry.slot(), thrown);
        }
    }

    private void refuseUnlessReached(OfflineDataReader data, ChosenLog log, long lastTimeMs) throws IOException {
        long next = log.slot() + 1;
        if (next != slot && !log.wasDeclined()) {
            refuseIncomplete(data, log);
        }
        if (timeMs != NONE && lastTimeMs == 0) {
            throw new BackupRefused("the log has no time before " + LoggedWrite.time(timeMs)
                    + ". Check the time and its zone. A cell records no times until its upgrade to version 7 is finished; then find the slot"
                    + " with --list, and use --before-slot");
        } else if (timeMs != NONE && !log.wasDeclined()) {
            throw new BackupRefused("the last time that this replica knows is " + LoggedWrite.time(lastTimeMs)
                    + ". Check the time and its zone, use a replica that knows more, or leave out --before-time");
        } else if (slot != NONE && next < slot) {
            throw new BackupRefused("this replica knows only the slots up to " + log.slot()
                    + " to be chosen. Use a replica that knows more, or --before-slot " + next);
        } else if (log.slot() == 0) {
            throw new BackupRefused("the cell had no state yet at that point");
        }
    }

    /** The log has ended before this point. Refuses if the replica once knew more. */
    private static void refuseIncomplete(OfflineDataReader data, ChosenLog log) throws IOException {
        for (long later : data.startSlots().tailSet(log.slot(), false)) {
            RestoredCheckpoint sound = data.stateAfter(later);
            if (sound != null && !data.isJournalDamaged()) {
                long soundMs = sound.state().timeMs();
                throw new BackupRefused(
                        "the log of this replica does not reach back to that point. The next state that it"
                                + " has is the one before slot " + (later + 1)
                                + (soundMs == 0 ? "" : ", of " + LoggedWrite.time(soundMs))
                                + ". Use another replica, whose log may be longer, or an older backup");
            }
        }
        if (log.hasGap() || data.isJournalDamaged() || data.startSlots().last() > log.slot()) {
            throw new BackupRefused("the data after slot " + log.slot() + " are damaged or missing. Use another replica"
                    + (log.slot() == 0 ? "" : ", or --before-slot " + (log.slot() + 1)) + ". "
                    + String.join(" ", data.damage()));
        }
    }
}
