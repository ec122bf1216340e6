package io.lockservice.server.storage;

import static io.lockservice.process.Capability.SYMBOLIC_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.Needs;
import io.lockservice.server.recovery.DirectoryOpener;
import io.lockservice.server.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrantedLeasesTest {
    @TempDir
    private Path top;

    /** Starts with this setting, and returns the longest lease that may still be valid. */
    private long startWith(long leaseMs, boolean outlivesEarlierLeases) throws IOException {
        try (DataDirectory data = DirectoryOpener.open(top.resolve("data"), "demo", 1)) {
            data.openJournal(JournalSettings.DEFAULT, 0).close();
            try (GrantedLeases leases = GrantedLeases.open(data, leaseMs)) {
                if (outlivesEarlierLeases) {
                    leases.outlived();
                }
                return leases.longestMs();
            }
        }
    }

    @Test
    void aShorterLeaseCountsOnceTheLongerOnesHaveExpired() throws IOException {
        assertEquals(10_000, startWith(10_000, true));
        assertEquals(10_000, startWith(1_000, false));
        assertEquals(10_000, startWith(1_000, false), "the last process ended before they had expired");
        assertEquals(10_000, startWith(1_000, true));
        assertEquals(1_000, startWith(1_000, true));
        assertEquals(5_000, startWith(5_000, false));
        assertEquals(5_000, startWith(1_000, false));
    }

    @Test
    void aDamagedFileCountsAsTheLongestLease() throws IOException {
        startWith(2_000, true);
        Path file = top.resolve("data").resolve("journal").resolve(GrantedLeases.FILE);
        Files.writeString(file, Files.readString(file).replace("2000", "1000"));
        assertEquals(60_000, startWith(2_000, true));
        Files.write(file, new byte[] {-1, 0});
        assertEquals(60_000, startWith(2_000, true));
        assertEquals(2_000, startWith(2_000, true));
    }

    @Test
    @Needs(SYMBOLIC_LINKS)
    void anUnreadableFileCountsAsTheLongestLease() throws IOException {
        startWith(2_000, true);
        Path file = top.resolve("data").resolve("journal").resolve(GrantedLeases.FILE);
        Files.delete(file);
        Files.createSymbolicLink(file, file);
        assertEquals(60_000, startWith(2_000, true));
        assertEquals(2_000, startWith(2_000, true));
    }

    @Test
    void writesNothingAfterClosing() throws IOException {
        startWith(10_000, true);
        try (DataDirectory data = DirectoryOpener.open(top.resolve("data"), "demo", 1)) {
            GrantedLeases leases = GrantedLeases.open(data, 1_000);
            leases.close();
            leases.outlived();
        }
        assertEquals(10_000, startWith(1_000, false));
    }
}
