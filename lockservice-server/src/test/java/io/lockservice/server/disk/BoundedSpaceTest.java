package io.lockservice.server.disk;

import static io.lockservice.settings.Setting.CHECKPOINT_LOG_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_LOG_PERCENT;
import static io.lockservice.settings.Setting.CHECKPOINT_SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.process.Waiting;
import io.lockservice.server.storage.journal.JournalSettings;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes much more than the disk may keep, with many small segments and checkpoints. */
@Tag("slow")
class BoundedSpaceTest {
    private static final Logger LOG = System.getLogger(BoundedSpaceTest.class.getName());
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int LOG_BYTES = 256 << 10;
    private static final int CONTENT_BYTES = 1_000;
    private static final int AT_ONCE = 50;
    private static final int ROUNDS = 300;

    /** The log since the older of two checkpoints is up to twice what triggers one. Prepared segments come on top. */
    private static final long MAX_JOURNAL_BYTES = 2 * LOG_BYTES + 4 * SEGMENT_BYTES;

    @Test
    void theSpaceOnDiskIsBounded(@TempDir Path directory) throws Exception {
        WiredDrivers.Sizes sizes = new WiredDrivers.Sizes(
                new JournalSettings(SEGMENT_BYTES, SEGMENT_BYTES, SEGMENT_BYTES, SEGMENT_BYTES / 4),
                Settings.DEFAULT
                        .with(CHECKPOINT_LOG_BYTES, LOG_BYTES)
                        .with(CHECKPOINT_LOG_PERCENT, 0)
                        .with(CHECKPOINT_SLOTS, 1_000_000_000));
        Path data = directory.resolve("data-1");
        long mostBytes = 0;
        try (WiredDrivers cell = new WiredDrivers(directory, 1, sizes, journal -> journal)) {
            Waiting.until("it leads", () -> cell.leader() == 1);
            for (int round = 0; round < ROUNDS; round++) {
                write(cell);
                mostBytes = Math.max(mostBytes, bytes(data.resolve("journal")));
                assertTrue(
                        count(data.resolve("checkpoints")) <= 4, "two kept, one more before the oldest goes, one new");
                if (round % 10 == 9) {
                    // A checkpoint is written in parallel to the load, and may take a while to catch up.
                    Waiting.until(
                            "the log is dropped", () -> bytes(data.resolve("journal")) <= MAX_JOURNAL_BYTES + behind());
                }
            }
            assertEquals(List.of(), cell.failures());
        }
        long writtenBytes = (long) ROUNDS * AT_ONCE * CONTENT_BYTES;
        LOG.log(
                Level.INFO,
                "{0} bytes of content were written; the journal took at most {1} bytes, in the end {2}",
                writtenBytes,
                mostBytes,
                bytes(data.resolve("journal")));
        assertTrue(mostBytes < writtenBytes / 3, "the journal took " + mostBytes + " of " + writtenBytes);
        assertTrue(count(data.resolve("checkpoints")) <= 2);
    }

    /** Bytes written in ten rounds. */
    private static long behind() {
        return 10L * AT_ONCE * CONTENT_BYTES;
    }

    private static void write(WiredDrivers cell) throws Exception {
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (int i = 0; i < AT_ONCE; i++) {
            Request request = new Request.WriteFile(
                    new Name("/ls/test/f" + i), new Content(new byte[CONTENT_BYTES]), Condition.NONE, false, false);
            answers.add(cell.call(1, ClientCall.of(request)));
        }
        for (CompletableFuture<Answer> answer : answers) {
            assertInstanceOf(
                    Reply.Written.class, answer.get(30, TimeUnit.SECONDS).reply());
        }
    }

    private static long bytes(Path directory) {
        long bytes = 0;
        for (Path file : files(directory)) {
            try {
                bytes += Files.size(file);
            } catch (NoSuchFileException dropped) {
                // The file was deleted after the listing.
            } catch (IOException failed) {
                throw new java.io.UncheckedIOException(failed);
            }
        }
        return bytes;
    }

    private static int count(Path directory) {
        return files(directory).size();
    }

    private static List<Path> files(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        } catch (IOException failed) {
            throw new java.io.UncheckedIOException(failed);
        }
    }
}
