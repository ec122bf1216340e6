package io.lockservice.server.backup;

import io.lockservice.cell.command.Command;
import io.lockservice.cell.command.CommandCodec;
import io.lockservice.cell.history.ClockDoubts;
import io.lockservice.log.LogEntry;
import io.lockservice.wire.WireException;

/** Reads the times in a log, and tells whether a clock that went back makes the place of one time uncertain. */
final class LoggedClocks {
    private final long wantedMs;
    private long highestMs;

    /** The first time in the log that has reached the wanted one; 0 before that. */
    private long reachedMs;

    /** The slots between which the wanted time can be. */
    private long firstSlot;

    private long lastSlot;
    private boolean isInDoubt;

    LoggedClocks(long wantedMs, long startSlot, long startMs) {
        this.wantedMs = wantedMs;
        firstSlot = startSlot + 1;
        highestMs = startMs;
    }

    /** Reads the next entry. Returns whether it could. */
    boolean read(LogEntry entry) {
        try {
            for (byte[] bytes : entry.value().commands()) {
                if (CommandCodec.decode(bytes) instanceof Command.SetTime time) {
                    note(entry.slot(), time.ms());
                }
            }
            return true;
        } catch (WireException unreadable) {
            // A backup that ends before such a command must still be possible.
            return false;
        }
    }

    private void note(long slot, long ms) {
        if (reachedMs != 0) {
            // The clock that has reached the wanted time may have been ahead.
            if (ms < reachedMs - ClockDoubts.TOLERANCE_MS && (!isInDoubt || ms < wantedMs)) {
                isInDoubt = true;
                lastSlot = slot;
            }
        } else if (ms >= wantedMs) {
            reachedMs = ms;
            lastSlot = slot;
        } else {
            // The last clock before the wanted time may have been behind.
            isInDoubt = ms < highestMs - ClockDoubts.TOLERANCE_MS;
            firstSlot = isInDoubt ? firstSlot : slot + 1;
            highestMs = Math.max(highestMs, ms);
        }
    }

    void refuseIfInDoubt() {
        if (isInDoubt) {
            throw new BackupRefused("a leader's clock was wrong around " + LoggedWrite.time(wantedMs)
                    + ", so the times in slots " + firstSlot + " to " + lastSlot
                    + " cannot be trusted. Find the slot with --list, and use --before-slot");
        }
    }
}
