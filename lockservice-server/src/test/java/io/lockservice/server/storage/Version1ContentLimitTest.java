package io.lockservice.server.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.recovery.DirectoryOpener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of version 1 in the log are applied with the size limit from the time of the upgrade. */
final class Version1ContentLimitTest {
    private static final int AT_THE_UPGRADE = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void aChangedSettingDoesNotChangeTheLimit() throws IOException {
        assertEquals(AT_THE_UPGRADE, startedWith(AT_THE_UPGRADE));
        assertEquals(AT_THE_UPGRADE, startedWith(1 << 18));
        assertEquals(AT_THE_UPGRADE, startedWith(1 << 22));
    }

    @Test
    void isSetAgainAfterVersionOneRan() throws IOException {
        startedWith(AT_THE_UPGRADE);
        DirectoryIdentity identity = DirectoryIdentity.read(directory);
        identity.started().write(directory);
        assertEquals(1 << 18, startedWith(1 << 18));
    }

    @Test
    void isKeptAfterAnInterruptedStart() throws IOException {
        startedWith(AT_THE_UPGRADE);
        byte[] before = Files.readAllBytes(directory.resolve("identity"));
        startedWith(AT_THE_UPGRADE);
        Files.write(directory.resolve("identity"), before);
        assertEquals(AT_THE_UPGRADE, startedWith(1 << 18));
    }

    @Test
    void isSetAgainForAStateThatDiffers() throws IOException {
        startedWith(AT_THE_UPGRADE);
        try (DataDirectory data = DirectoryOpener.open(directory, "demo", 1)) {
            data.differs(new DivergenceMarker(7, "of another state than the majority"));
        }
        assertEquals(1 << 18, startedWith(1 << 18));
    }

    @Test
    void aDamagedFileCountsAsMissing() throws IOException {
        startedWith(AT_THE_UPGRADE);
        Files.writeString(directory.resolve("first-limit"), "process 1\nmax-content-bytes 5\n");
        assertEquals(AT_THE_UPGRADE, startedWith(AT_THE_UPGRADE));
    }

    private int startedWith(int configured) throws IOException {
        try (DataDirectory data = DirectoryOpener.open(directory, "demo", 1)) {
            return data.firstMaxContentBytes(configured);
        }
    }
}
