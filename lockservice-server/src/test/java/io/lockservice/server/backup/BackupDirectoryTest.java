package io.lockservice.server.backup;

import static io.lockservice.process.Capability.POSIX_MODES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.CheckpointName;
import io.lockservice.process.Needs;
import io.lockservice.replica.CellId;
import io.lockservice.server.driver.CheckpointStorage;
import io.lockservice.server.storage.checkpoint.DamagedCheckpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDirectoryTest {
    private static final Instant NOW = Instant.parse("2026-11-25T10:11:12Z");

    @TempDir
    private Path temporary;

    private Path target = Path.of("");
    private final Backups backups;

    BackupDirectoryTest(@TempDir Path checkpoints) throws IOException {
        backups = new Backups(checkpoints);
        backups.write("one");
    }

    @BeforeEach
    void aDirectory() throws IOException {
        target = Files.createDirectory(temporary.resolve("backups"));
    }

    @Test
    void aCopyOfTheCellNeitherCountsNorDeletesItsBackups() throws Exception {
        BackupDirectory production = directory("test");
        BackupDirectory copy = directory("test");
        production.cellId(new CellId(-1));
        copy.cellId(new CellId(-2));
        Path kept = production.add(backups.take(), NOW, () -> false);

        for (int second = 1; second <= 2; second++) {
            copy.keepNewest(1, copy.add(backups.take(), NOW.plusSeconds(second), () -> false), 9);
        }

        assertEquals(
                List.of(kept),
                production.all(9).stream().map(BackupDirectory.Backup::file).toList());
        assertEquals(1, copy.all(9).size());
        assertEquals(4, names().size(), "two backups with their ids");
    }

    @Test
    @Needs(POSIX_MODES)
    void onlyTheOwnerCanReadABackupAtAnyTime() throws IOException {
        Set<String> modes = new HashSet<>();
        Path file = new BackupDirectory(target, Backups.CELL, 1).add(backups.take(), Instant.EPOCH, () -> {
            modes.add("unfinished " + mode(target.resolve(".test-1.unfinished")));
            return false;
        });
        modes.add(mode(file));
        assertEquals(Set.of("unfinished rw-------", "rw-------"), modes);
    }

    @Test
    void copiesACheckpointThatIsReplacedWhileASlowDiskAnswers() throws IOException {
        CheckpointStorage.Stored stored = backups.take();
        BackupDirectory slow = new BackupDirectory(target, Backups.CELL, 1, directory -> {
            Files.delete(stored.file());
            return Long.MAX_VALUE;
        });
        assertEquals(stored.name().lengthBytes(), Files.size(slow.add(stored, Instant.EPOCH, () -> false)));
    }

    private static String mode(Path file) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Test
    void copiesTheCheckpointUnderADescriptiveName() throws IOException {
        CheckpointStorage.Stored stored = backups.take();
        Path file = directory("test").add(stored, NOW, () -> false);
        assertEquals(target.resolve("test-1-20261125T101112Z.checkpoint"), file);
        assertArrayEquals(Files.readAllBytes(stored.file()), Files.readAllBytes(file));
        assertEquals(
                List.of(new BackupDirectory.Backup(file, 1, NOW)),
                directory("test").all(1));
    }

    @Test
    void refusesACopyThatDiffersFromTheCheckpoint() throws IOException {
        CheckpointStorage.Stored stored = backups.take();
        CheckpointName other =
                new CheckpointName(1, stored.name().lengthBytes(), stored.name().fileHash() + 1);
        CheckpointStorage.Stored wrong = new CheckpointStorage.Stored(other, stored.file(), 1, 0);
        assertThrows(DamagedCheckpoint.class, () -> directory("test").add(wrong, NOW, () -> false));
        assertThrows(IOException.class, () -> directory("test").add(stored, NOW, () -> true));
        assertEquals(List.of(), names());
    }

    @Test
    void replacesAnUnfinishedCopyAndNeverUsesItAsABackup() throws IOException {
        Files.writeString(target.resolve(".test-1.unfinished"), "half of it");
        Files.writeString(target.resolve(".test-2.unfinished"), "another replica's");
        assertEquals(List.of(), directory("test").all(1));
        directory("test").add(backups.take(), NOW, () -> false);
        assertEquals(List.of(".test-2.unfinished", "test-1-20261125T101112Z.checkpoint"), names());
    }

    @Test
    void deletesOnlyTheOldestOfThisCell() throws IOException {
        for (String each : List.of(
                "test-9-20260101T000000Z.checkpoint",
                "test-10-20250101T000000Z.checkpoint",
                "test-2-20270101T000000Z.checkpoint",
                "test-5-1-20260101T000000Z.checkpoint",
                "other-1-20260101T000000Z.checkpoint",
                "test-1-20269999T000000Z.checkpoint",
                "test-1.checkpoint",
                "notes.txt")) {
            Files.createFile(target.resolve(each));
        }
        directory("test").keepNewest(2, target.resolve("test-10-20250101T000000Z.checkpoint"), 10);
        assertEquals(
                List.of(
                        "notes.txt",
                        "other-1-20260101T000000Z.checkpoint",
                        "test-1-20269999T000000Z.checkpoint",
                        "test-1.checkpoint",
                        "test-10-20250101T000000Z.checkpoint",
                        "test-5-1-20260101T000000Z.checkpoint",
                        "test-9-20260101T000000Z.checkpoint"),
                names());
    }

    /** The revisions of a new cell are far below those of the earlier cell with the same name. */
    @Test
    void deletesBackupsOfAnEarlierCellOfTheSameNameFirst() throws IOException {
        for (String each : List.of("test-900-20260101T000000Z.checkpoint", "test-950-20260201T000000Z.checkpoint")) {
            Files.createFile(target.resolve(each));
        }
        for (int month = 3; month <= 5; month++) {
            Path written =
                    Files.createFile(target.resolve("test-" + month + "-20260" + month + "01T000000Z.checkpoint"));
            directory("test").keepNewest(2, written, month);
        }
        assertEquals(List.of("test-4-20260401T000000Z.checkpoint", "test-5-20260501T000000Z.checkpoint"), names());
        Path withAClockBehind = Files.createFile(target.resolve("test-6-20200101T000000Z.checkpoint"));
        directory("test").keepNewest(1, withAClockBehind, 6);
        assertEquals(List.of("test-6-20200101T000000Z.checkpoint"), names());
    }

    @Test
    void everyCellNameGivesAFileName() throws IOException {
        String longest = "\u00e9".repeat(127);
        for (String cell : List.of("a b", "\u00fc", "..", "100%", longest, longest + "x")) {
            directory(cell).add(backups.take(), NOW, () -> false);
            assertEquals(1, directory(cell).all(1).size(), cell);
            backups.write(cell);
        }
        assertEquals(6, names().size());
    }

    @Test
    void writesNothingToAFullOrMissingDisk() throws IOException {
        CheckpointStorage.Stored stored = backups.take();
        long needed = stored.name().lengthBytes() + BackupDirectory.SPARE_BYTES;
        BackupDirectory tight = new BackupDirectory(target, "test", 1, where -> needed - 1);
        IOException full = assertThrows(IOException.class, () -> tight.add(stored, NOW, () -> false));
        assertTrue(String.valueOf(full.getMessage()).contains("free disk space"), full.getMessage());
        assertEquals(List.of(), names());
        new BackupDirectory(target, "test", 1, where -> needed).add(stored, NOW, () -> false);
        assertEquals(1, names().size());

        BackupDirectory none = new BackupDirectory(temporary.resolve("none"), "test", 1);
        IOException missing = assertThrows(IOException.class, () -> none.all(1));
        assertTrue(String.valueOf(missing.getMessage()).contains("make it, or mount"), missing.getMessage());
        assertThrows(IOException.class, () -> none.add(stored, NOW, () -> false));
    }

    private BackupDirectory directory(String cell) {
        return new BackupDirectory(target, cell, 1);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(target)) {
            return files.map(each -> String.valueOf(each.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
