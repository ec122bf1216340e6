package io.lockservice.server.storage;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.lockservice.cell.StateMachine;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.process.Needs;
import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.Records;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small file that cannot be read does not prevent a start if its content can be assumed or does not matter. */
@Needs(SYMBOLIC_LINKS)
class UnreadableFilesTest {
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 16, 1 << 16, 1 << 14);

    @TempDir
    Path path;

    private DataDirectory open() {
        return DirectoryOpener.open(path, "demo", 1);
    }

    private static void makeUnreadable(Path file) throws IOException {
        Files.deleteIfExists(file);
        Files.createSymbolicLink(file, file);
    }

    @Test
    void assumesThatTheStateDiffersSinceTheNewestCheckpoint() throws IOException {
        try (DataDirectory directory = open()) {
            Configuration alone = new Configuration(List.of(new Member(1, 77, true, "here", 7401, 7301)));
            StateMachine state = new StateMachine("demo", 1_000);
            directory.openCheckpoints(1_000).take(new Checkpoint(4, alone, state.snapshot()));
            makeUnreadable(path.resolve("differs"));
            DivergenceMarker found = directory.difference();
            assertNotNull(found);
            assertEquals(4, found.slot());
            directory.differs(null);
            assertEquals(null, directory.difference());
        }
    }

    @Test
    void replacesTheReserve() throws IOException {
        try (DataDirectory directory = open()) {
            directory.openJournal(SETTINGS, 0).close();
            Path reserve = path.resolve("journal").resolve("reserve");
            makeUnreadable(reserve);
            try (SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
                assertEquals(List.of(), Records.replay(journal));
                assertFalse(Files.isSymbolicLink(reserve));
            }
        }
    }
}
