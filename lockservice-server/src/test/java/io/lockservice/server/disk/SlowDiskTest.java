package io.lockservice.server.disk;

import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.process.Waiting;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.settings.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader whose disk takes seconds for a sync stays, with real journals and the default settings. */
@Tag("slow")
class SlowDiskTest {
    private static final long SYNC_MS = 2_000;
    private static final long SLOW_NANOS = 8 * PAXOS_LEASE_MS.standard() * 1_000_000;
    private static final JournalSettings JOURNAL = new JournalSettings(1 << 20, 1 << 20, 1 << 18);

    private final List<SlowJournal> journals = new ArrayList<>();

    @Test
    void aLeaderWhoseDiskIsSlowStaysAndWrites(@TempDir Path directory) throws Exception {
        WiredDrivers.Sizes sizes = new WiredDrivers.Sizes(JOURNAL, Settings.DEFAULT);
        try (WiredDrivers cell = new WiredDrivers(directory, 3, sizes, journal -> {
            SlowJournal slow = new SlowJournal(journal);
            journals.add(slow);
            return slow;
        })) {
            Waiting.until("somebody leads", () -> cell.leader() != 0);
            int leader = cell.leader();
            write(cell, leader);

            journals.get(leader - 1).syncTakes(SYNC_MS);
            long sinceNanos = System.nanoTime();
            for (int i = 0; System.nanoTime() - sinceNanos < SLOW_NANOS; i++) {
                write(cell, i % 3 + 1);
                assertEquals(leader, cell.leader());
            }
            assertEquals(List.of(), cell.failures());
        }
    }

    private static void write(WiredDrivers cell, int through) throws Exception {
        Request request = new Request.WriteFile(new Name("/ls/test/file"), Content.EMPTY, Condition.NONE, false, false);
        assertInstanceOf(
                Reply.Written.class,
                cell.call(through, ClientCall.of(request))
                        .get(30, TimeUnit.SECONDS)
                        .reply());
    }
}
