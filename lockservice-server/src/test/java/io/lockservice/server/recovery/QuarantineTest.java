package io.lockservice.server.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.log.LogRecord;
import io.lockservice.server.storage.DamagedIdentity;
import io.lockservice.server.storage.DataDirectory;
import io.lockservice.server.storage.DataDirectoryException;
import io.lockservice.server.storage.DataFile;
import io.lockservice.server.storage.DivergenceMarker;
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

class QuarantineTest {
    private static final JournalSettings SETTINGS = new JournalSettings(1 << 16, 1 << 16, 1 << 14);

    @TempDir
    Path path;

    private long incarnation;
    private long dataIncarnation;

    @BeforeEach
    void makeADirectoryWithAJournal() {
        try (DataDirectory directory = open()) {
            incarnation = directory.incarnation();
            dataIncarnation = directory.dataIncarnation();
            write(directory, Records.promised(4));
        }
    }

    private DataDirectory open() {
        return DirectoryOpener.open(path, "demo", 2);
    }

    private static void write(DataDirectory directory, LogRecord record) {
        try (SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            Records.replay(journal);
            journal.append(List.of(record));
        }
    }

    @Test
    void keepsDistrustedDataButDoesNotUseIt() throws IOException {
        try (DataDirectory directory = open()) {
            Quarantine.mark(directory.path(), "it lied");
        }
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertNotEquals(dataIncarnation, directory.dataIncarnation());
            assertTrue(directory.incarnation() >= incarnation, "its peers accept the incarnation");
            assertEquals(List.of(), Records.replay(journal));
            assertEquals(List.of(path.resolve("set-aside-1")), Quarantine.in(directory.path()));
        }
        assertEquals("it lied\n", Files.readString(path.resolve("set-aside-1/distrusted")));
    }

    @Test
    void doesNotUseDistrustedDataAfterACrash() throws IOException {
        Quarantine.distrust(path, "it lied");
        Path kept = path.resolve("set-aside-1");
        Files.createDirectories(kept);
        Files.move(path.resolve("identity"), kept.resolve("identity"));
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(List.of(), Records.replay(journal));
            assertEquals(List.of(kept), Quarantine.in(directory.path()), "it continued where it had stopped");
            assertTrue(Files.exists(kept.resolve("journal")));
        }
    }

    /** If all replicas set their data aside, one of the copies may be the only one left. */
    @Test
    void keepsAllCopiesUntilTheReplicaVotesAndThenTheNewestTwo() throws IOException {
        for (int time = 1; time <= 4; time++) {
            try (DataDirectory directory = open()) {
                write(directory, Records.promised(time));
                Quarantine.mark(directory.path(), "time " + time);
            }
        }
        try (DataDirectory directory = open()) {
            assertTrue(DataFile.REJOINING.isIn(path));
            assertEquals(4, Quarantine.in(directory.path()).size());
            Quarantine.votesAgain(path);
            assertFalse(DataFile.REJOINING.isIn(path));
            assertEquals(
                    List.of(path.resolve("set-aside-3"), path.resolve("set-aside-4")), Quarantine.in(directory.path()));
        }
    }

    /** The reason is worded as version 1 (commit 102d4c8) wrote it. */
    @Test
    void doesNotSetAsideAStateThatDiffersEvenIfAnEarlierVersionDistrustedIt() throws IOException {
        Quarantine.distrust(
                path, "behind slot 300 the state of this replica has digest 1, that of a majority 2; and so on");
        try (DataDirectory directory = open();
                SegmentedJournal journal = directory.openJournal(SETTINGS, 0)) {
            assertEquals(dataIncarnation, directory.dataIncarnation());
            assertEquals(List.of(Records.promised(4)), Records.replay(journal));
            assertEquals(List.of(), Quarantine.in(directory.path()));
            DivergenceMarker found = directory.difference();
            assertEquals(300, found == null ? 0 : found.slot());
        }
    }

    @Test
    void setsDataWithADamagedIdentityAside() throws IOException {
        Files.writeString(path.resolve("identity"), "lockservice-data 1\ncell x\n");
        assertThrows(DamagedIdentity.class, this::open);
        Quarantine.distrust(path, "no identity");
        try (DataDirectory directory = open()) {
            assertEquals(1, Quarantine.in(directory.path()).size());
        }
    }

    @Test
    void refusesADirectoryInUse() throws IOException {
        try (DataDirectory directory = open()) {
            assertThrows(DataDirectoryException.class, () -> Quarantine.distrust(path, "why"));
            assertEquals(List.of(), Quarantine.in(directory.path()));
        }
    }
}
