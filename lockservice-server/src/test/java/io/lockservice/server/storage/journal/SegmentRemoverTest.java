package io.lockservice.server.storage.journal;

import static io.lockservice.process.Capability.FILE_KEYS;
import static io.lockservice.process.Capability.HARD_LINKS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogRecord;
import io.lockservice.process.Needs;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.journal.SimulatedFiles.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dropping the beginning of the journal must not hold up appends, and must not harm anybody who still has the old files. */
class SegmentRemoverTest {
    private static final int SEGMENT_BYTES = 3 * SegmentRemover.CHUNK_BYTES;
    private static final JournalSettings SETTINGS = new JournalSettings(SEGMENT_BYTES, 1 << 16, 1 << 20);
    private static final String FIRST = SegmentHeader.fileName(1);

    /** The first segment holds the slots up to this one. */
    private static final int OLD_SLOTS = 3;

    private final SimulatedFiles files = new SimulatedFiles();
    private final List<Runnable> later = new ArrayList<>();
    private boolean postpones;

    private final Executor background = task -> {
        if (postpones) {
            later.add(task);
        } else {
            task.run();
        }
    };

    private SegmentedJournal withTwoSegments(SegmentFiles disk) {
        SegmentedJournal journal = SegmentedJournal.open(disk, 9, false, SETTINGS, background);
        Records.replay(journal);
        for (int slot = 1; slot <= OLD_SLOTS; slot++) {
            journal.append(List.of(Records.accepted(slot, 1, SegmentRemover.CHUNK_BYTES - 5_000)));
        }
        journal.append(List.of(Records.accepted(OLD_SLOTS + 1, 1, 20_000), Records.promised(1)));
        return journal;
    }

    @Test
    void theSpaceIsFreedInTheBackgroundInSyncedPieces() {
        SegmentedJournal journal = withTwoSegments(files);
        List<Operation> done = new ArrayList<>();
        files.setFaults((operation, name) -> {
            if (name.equals(FIRST)) {
                done.add(operation);
            }
        });
        postpones = true;
        journal.drop(OLD_SLOTS);
        assertEquals(List.of(Operation.DELETE), done);
        assertFalse(files.names().contains(FIRST));

        done.clear();
        later.forEach(Runnable::run);
        assertEquals(List.of(Operation.TRUNCATE, Operation.FORCE, Operation.TRUNCATE, Operation.FORCE), done);
    }

    @Test
    void aFullDiskGetsItsSpaceBackAtOnce() {
        SegmentedJournal journal = withTwoSegments(files);
        files.setFaults((operation, name) -> {
            if (operation == Operation.DELETE && name.equals(FIRST)) {
                files.setCapacity(0);
            }
        });
        postpones = true;
        journal.drop(OLD_SLOTS);
        assertFalse(files.names().contains(FIRST));
        assertEquals(List.of(), later);
    }

    @Test
    void aFailureWhileFreeingSpaceDoesNotStopTheJournal() {
        SegmentedJournal journal = withTwoSegments(files);
        files.setFaults((operation, name) -> {
            if (operation == Operation.TRUNCATE) {
                throw new IOException("Input/output error");
            }
        });
        journal.drop(OLD_SLOTS);
        LogRecord.Accepted next = Records.accepted(OLD_SLOTS + 2, 1, 10);
        journal.append(List.of(next));
        assertEquals(List.of(next.entry()), journal.read(OLD_SLOTS + 2, 100));
    }

    @Test
    void aReadOfASegmentThatShrinksFindsNoDamage() {
        SegmentedJournal journal = withTwoSegments(files);
        // The reader has opened the file when the drop happens.
        files.setUnreadable(name -> {
            journal.drop(OLD_SLOTS);
            return false;
        });
        assertEquals(List.of(), journal.read(OLD_SLOTS, Integer.MAX_VALUE));
    }

    @Test
    @Needs(HARD_LINKS)
    void aHardLinkToASegmentKeepsItsContent(@TempDir Path directory) throws IOException {
        Path journals = Files.createDirectory(directory.resolve("journal"));
        try (SegmentedJournal journal = withTwoSegments(new DirectoryFiles(journals))) {
            Path link = Files.createLink(directory.resolve("copy"), journals.resolve(FIRST));
            byte[] before = Files.readAllBytes(link);
            journal.drop(OLD_SLOTS);
            assertFalse(Files.exists(journals.resolve(FIRST)));
            assertArrayEquals(before, Files.readAllBytes(link));
        }
    }

    @Test
    @Needs(FILE_KEYS)
    void aRealFileShrinksAfterItsNameIsGone(@TempDir Path directory) throws IOException {
        DirectoryFiles disk = new DirectoryFiles(directory);
        try (SegmentedJournal journal = withTwoSegments(disk);
                SegmentFiles.SegmentFile watched = disk.openToRead(FIRST)) {
            journal.drop(OLD_SLOTS);
            assertFalse(disk.names().contains(FIRST));
            assertTrue(watched.size() <= SegmentRemover.CHUNK_BYTES, watched.size() + " bytes are left");
        }
    }
}
