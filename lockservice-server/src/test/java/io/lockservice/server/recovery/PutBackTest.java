package io.lockservice.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.UnusableDataException;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.server.storage.journal.Records;
import io.lockservice.server.storage.journal.SegmentedJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PutBackTest {
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 16, 1 << 16, 1 << 14);

    @TempDir
    Path path;

    private long dataIncarnation;
    private long lastIncarnation;

    /** The data that was set aside has promised 4, the data in its place 5. */
    @BeforeEach
    void setDataAside() {
        dataIncarnation = start(4);
        Quarantine.distrust(path, "it lied");
        start(5);
    }

    private long start(int promised) {
        try (DataDirectory directory = DirectoryOpener.open(path, "demo", 2);
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            Records.replay(journal);
            journal.append(List.of(Records.promised(promised)));
            lastIncarnation = directory.incarnation();
            return directory.dataIncarnation();
        }
    }

    private void expectBack() throws IOException {
        try (DataDirectory directory = DirectoryOpener.open(path, "demo", 2);
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(dataIncarnation, directory.dataIncarnation());
            assertEquals(List.of(Records.promised(4)), Records.replay(journal));
            assertTrue(directory.incarnation() > lastIncarnation, "its peers accept the incarnation");
            assertFalse(DataFile.REJOINING.isIn(path));
            assertEquals(List.of(path.resolve("set-aside-2")), Quarantine.in(directory.path()));
        }
    }

    @Test
    void restoresTheDataAndKeepsWhatItReplaces() throws IOException {
        assertEquals(path.resolve("set-aside-2"), PutBack.of(path, "set-aside-1"));
        expectBack();
        PutBack.of(path, "set-aside-2");
        try (DataDirectory directory = DirectoryOpener.open(path, "demo", 2);
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(List.of(Records.promised(5)), Records.replay(journal));
        }
    }

    /** The crash comes after some of the files were moved. */
    @Test
    void theSameCommandFinishesAnInterruptedOne() throws IOException {
        Files.writeString(
                path.resolve("putting-back"), "set-aside-1\nset-aside-2\n" + lastIncarnation + "\njournal\nidentity\n");
        Files.createDirectory(path.resolve("set-aside-2"));
        Files.move(path.resolve("journal"), path.resolve("set-aside-2/journal"));
        Files.move(path.resolve("set-aside-1/journal"), path.resolve("journal"));
        Files.move(path.resolve("identity"), path.resolve("set-aside-2/identity"));
        assertThrows(DataDirectoryException.class, () -> PutBack.of(path, "set-aside-2"));
        PutBack.of(path, "set-aside-1");
        expectBack();
    }

    @Test
    void aDamagedPlanIsNotFollowed() throws IOException {
        for (String plan :
                List.of("", "set-aside-1\n..\n7\nidentity\n", "set-aside-1\nset-aside-2\n7\njournak\nidentity\n")) {
            Files.writeString(path.resolve("putting-back"), plan);
            assertThrows(UnusableDataException.class, () -> DirectoryOpener.open(path, "demo", 2));
            assertEquals(List.of(path.resolve("set-aside-1")), Quarantine.in(path));
        }
    }

    @Test
    void refusesMissingOrIncompleteDataAndADirectoryInUse() throws IOException {
        assertThrows(DataDirectoryException.class, () -> PutBack.of(path, "set-aside-7"));
        assertThrows(DataDirectoryException.class, () -> PutBack.of(path, "journal"));
        Path other = Files.createDirectory(path.resolve("other"));
        assertEquals(
                other + " has no quarantined data: check --data.",
                assertThrows(DataDirectoryException.class, () -> PutBack.of(other, "set-aside-1"))
                        .getMessage());
        Files.delete(other);
        try (DataDirectory used = DirectoryOpener.open(path, "demo", 2)) {
            assertThrows(DataDirectoryException.class, () -> PutBack.of(path, "set-aside-1"));
            assertEquals(1, Quarantine.in(used.path()).size());
        }
        Files.delete(path.resolve("set-aside-1/identity"));
        assertThrows(DataDirectoryException.class, () -> PutBack.of(path, "set-aside-1"));
        DirectoryOpener.open(path, "demo", 2).close();
    }
}
