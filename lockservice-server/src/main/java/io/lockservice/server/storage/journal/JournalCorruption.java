package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.UnreadableFile;
import java.util.Locale;

/**
 * The journal does not contain what this replica once made durable, and a crash cannot explain the difference. Promises
 * and accepted values may be lost, so the replica must not take part in the cell with these files. They are not
 * changed.
 */
public final class JournalCorruption extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String WHAT_TO_DO =
            "The replica no longer knows what it promised to the others. If there are others, it sets these files aside,"
                    + " unchanged, and copies everything from them. The only replica of a cell does not start: restore a"
                    + " backup. Do not put back an older copy of the directory, and check the disk.";

    private JournalCorruption(String message) {
        super(message);
    }

    /** Damage in {@code file} at byte {@code offset}. {@code finding} is a clause without a full stop. */
    static JournalCorruption at(String file, long offset, String finding) {
        return new JournalCorruption(String.format(
                Locale.ROOT, "Journal damaged: %s, offset %d: %s. %s", file, offset, finding, WHAT_TO_DO));
    }

    /** A file that the disk cannot return. */
    static JournalCorruption unreadable(UnreadableFile finding) {
        JournalCorruption damage =
                new JournalCorruption("Journal damaged: " + finding.getMessage() + ". " + WHAT_TO_DO);
        damage.initCause(finding);
        return damage;
    }

    /** A file with {@code foundBytes} that had at least {@code expectedBytes} before it was first used. */
    static JournalCorruption shortened(String file, long foundBytes, long expectedBytes) {
        return new JournalCorruption(String.format(
                Locale.ROOT,
                "Journal damaged: %s has %d bytes where it must have %d: it had its full length before it was used, so its"
                        + " end was lost later, perhaps with records. %s",
                file,
                foundBytes,
                expectedBytes,
                WHAT_TO_DO));
    }

    /**
     * {@code file} records that the log was dropped up to {@code slot}, but no intact checkpoint contains those entries.
     */
    static JournalCorruption withoutCheckpoint(String file, long slot) {
        return new JournalCorruption(String.format(
                Locale.ROOT,
                "Journal incomplete: %s says that the log up to slot %d was dropped because a checkpoint covered it, but no"
                        + " sound checkpoint covers it now. %s",
                file,
                slot,
                WHAT_TO_DO));
    }

    /** A file that must exist but is missing. {@code finding} is a clause without a full stop. */
    static JournalCorruption missing(String file, String finding) {
        return new JournalCorruption(
                String.format(Locale.ROOT, "Journal incomplete: %s is missing: %s. %s", file, finding, WHAT_TO_DO));
    }
}
