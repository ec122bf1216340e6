package io.lockservice.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.bootstrap.RestoredBackup;
import io.lockservice.cell.StateMachine;
import io.lockservice.checkpoint.Checkpoint;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.Verification;
import io.lockservice.server.storage.journal.JournalCorruption;
import io.lockservice.server.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredDirectoryTest {
    private static final JournalSettings SETTINGS = new JournalSettings(16 << 10, 16 << 10, 8 << 10);

    private static final CellConfig.Member SELF = new CellConfig.Member(3, "localhost", 1, 2);
    private static final CellConfig ALONE = CellConfig.of("test", List.of(SELF));
    private static final CellConfig SEVERAL =
            CellConfig.of("test", List.of(SELF, new CellConfig.Member(4, "localhost", 3, 4)));

    @TempDir
    private Path directory;

    /** A directory with an identity and no checkpoint would start an empty cell. */
    @Test
    void writesTheIdentityLast() throws IOException {
        Path identity = directory.resolve("identity");
        RestoredDirectory.make(directory, "test", 3, 5, incarnation -> {
            assertFalse(Files.exists(identity));
            return checkpoint(incarnation);
        });
        assertTrue(Files.exists(identity));
        // These may be the last data of a replica, so they are neither used nor overwritten.
        Files.delete(identity);
        assertThrows(DataDirectoryException.class, () -> DirectoryOpener.open(directory, "test", 3));
        assertThrows(
                DataDirectoryException.class,
                () -> RestoredDirectory.make(directory, "test", 3, 5, RestoredDirectoryTest::checkpoint));
    }

    /** An incomplete copy or a changed byte must not lead to an empty cell. */
    @Test
    void doesNotStartWithoutItsCheckpoint() throws IOException {
        RestoredDirectory.make(directory, "test", 3, 5, RestoredDirectoryTest::checkpoint);
        Files.writeString(directory.resolve("checkpoints/checkpoint-0000000000000000007"), "damaged");
        for (int start = 1; start <= 2; start++) {
            try (DataDirectory restored = DirectoryOpener.open(directory, "test", 3)) {
                String refusal = String.valueOf(
                        assertThrows(DataDirectoryException.class, () -> RecoveredData.read(ALONE, restored))
                                .getMessage());
                assertTrue(refusal.contains("restore the backup again"), refusal);
            }
            assertFalse(Verification.of(directory).isSound());
        }
    }

    /** The journal records that it needs the restored checkpoint, the only copy of the earlier state. */
    @Test
    void doesNotStartWithoutItsCheckpointLaterEither() throws IOException {
        RestoredDirectory.make(directory, "test", 3, 5, RestoredDirectoryTest::checkpoint);
        for (long known : new long[] {7, 7, 0}) {
            try (DataDirectory restored = DirectoryOpener.open(directory, "test", 3)) {
                if (known == 0) {
                    assertThrows(JournalCorruption.class, () -> restored.openJournal(SETTINGS, known));
                } else {
                    restored.openJournal(SETTINGS, known).close();
                }
            }
        }
    }

    /** The members in the backup may differ from those of the cell that is restored from it. */
    @Test
    void isABackupUntilTheCellUsesIt() throws IOException {
        RestoredDirectory.make(directory, "test", 3, 5, RestoredDirectoryTest::checkpoint);
        for (int start = 1; start <= 2; start++) {
            try (DataDirectory restored = DirectoryOpener.open(directory, "test", 3)) {
                assertNull(restored.members());
                RecoveredData data = RecoveredData.read(SEVERAL, restored);
                data.journal().close();
                RestoredBackup backup = Objects.requireNonNull(data.backup());
                assertEquals(List.of(7L, 5L), List.of(backup.name().slot(), backup.revision()));
                assertNull(data.checkpoints().newest());
                assertFalse(Recovery.isOneOfSeveral(SEVERAL, 3, directory), "no other replica has it");
            }
        }
    }

    /** Version 1 (commit 102d4c8) wrote only the checkpoint. */
    @Test
    void doesNotStartWithADamagedCheckpointOfAnEarlierVersion() throws IOException {
        try (DataDirectory earlier = DirectoryOpener.open(directory, "test", 3)) {
            earlier.openCheckpoints(1_000).take(checkpoint(earlier.dataIncarnation()));
        }
        Path file = directory.resolve("checkpoints/checkpoint-0000000000000000007");
        byte[] sound = Files.readAllBytes(file);
        Files.writeString(file, "damaged");
        try (DataDirectory restored = DirectoryOpener.open(directory, "test", 3)) {
            assertThrows(DataDirectoryException.class, () -> RecoveredData.read(ALONE, restored));
            Files.write(file, sound);
            RecoveredData.read(ALONE, restored).journal().close();
        }
    }

    private static Checkpoint checkpoint(long incarnation) {
        return new Checkpoint(
                7,
                new Configuration(List.of(new Member(3, incarnation, true, "localhost", 1, 1))),
                new StateMachine("test", 1_000).snapshot());
    }
}
