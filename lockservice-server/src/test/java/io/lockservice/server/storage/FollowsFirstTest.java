package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.server.recovery.Opening;
import io.lockservice.server.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FollowsFirstTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void makeData() throws IOException {
        try (DataDirectory data = Opening.open(directory, "demo", 1)) {
            assertFalse(data.followsFirstVersion());
            data.firstMaxContentBytes(1);
            data.openJournal(JournalSettings.DEFAULT, 0).close();
        }
    }

    private boolean start() throws IOException {
        try (DataDirectory data = Opening.open(directory, "demo", 1)) {
            data.firstMaxContentBytes(1);
            return data.followsFirstVersion();
        }
    }

    private void runVersion1() throws IOException {
        Identity.read(directory).started().write(directory);
    }

    private void runVersion6() throws IOException {
        long last = Identity.read(directory).incarnation();
        FirstLimit.nextProcess(directory, last, last + 1);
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
        try (DataDirectory data = Opening.open(directory, "demo", 1)) {
            data.differs(new Difference(7, "of another state than the majority"));
        }
        assertFalse(start());
    }
}
