package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class Version1MarkerTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void makeData() throws IOException {
        try (DataDirectory data = DirectoryOpener.open(directory, "demo", 1)) {
            assertFalse(data.followsFirstVersion());
            data.firstMaxContentBytes(1);
            data.openJournal(JournalSettings.DEFAULT, 0).close();
        }
    }

    private boolean start() throws IOException {
        try (DataDirectory data = DirectoryOpener.open(directory, "demo", 1)) {
            data.firstMaxContentBytes(1);
            return data.followsFirstVersion();
        }
    }

    private void runVersion1() throws IOException {
        DirectoryIdentity.read(directory).started().write(directory);
    }

    private void runVersion6() throws IOException {
        long last = DirectoryIdentity.read(directory).incarnation();
        Version1ContentLimit.nextProcess(directory, last, last + 1);
        runVersion1();
    }

    @Test
    void holdsForEveryStartAfterVersion1() throws IOException {
        runVersion1();
        assertTrue(start());
        assertTrue(start());
    }

    @Test
    void endsOnceVersion6HasRun() throws IOException {
        runVersion1();
        start();
        runVersion6();
        assertFalse(start());
    }

    @Test
    void doesNotHoldBecauseAStateDiffers() throws IOException {
        try (DataDirectory data = DirectoryOpener.open(directory, "demo", 1)) {
            data.differs(new DivergenceMarker(7, "of another state than the majority"));
        }
        assertFalse(start());
    }
}
