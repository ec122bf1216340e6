package io.lockservice.server.storage.journal;

import io.lockservice.log.LogRecord;
import io.lockservice.server.storage.files.DirectoryFiles;
import io.lockservice.server.storage.files.UnreadableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a journal for operators. Creating it changes nothing.
 *
 * @param segments the number of segment files
 * @param records the number of records in all segments
 * @param firstSlot the lowest slot with an accepted entry, 0 if there is none
 * @param lastSlot the highest slot with an accepted entry, 0 if there is none
 * @param droppedSlot entries up to this slot may be deleted because a checkpoint contains them, 0 if none were dropped
 * @param torn an unfinished write at the end, which the next start cuts
 */
public record JournalReport(
        int segments, long records, long firstSlot, long lastSlot, long droppedSlot, Optional<TornWrite> torn) {
    /**
     * Reads the whole journal in {@code directory}.
     *
     * @param binding the data incarnation that every segment must contain
     * @throws JournalCorruption if the journal is damaged or incomplete
     * @throws IOException if the disk fails
     */
    public static JournalReport of(Path directory, long binding) throws IOException {
        return of(directory, binding, _ -> {});
    }

    /** Same as {@link #of(Path, long)}, and passes each record to {@code reader}. It may get some before damage is found. */
    public static JournalReport of(Path directory, long binding, Consumer<LogRecord> reader) throws IOException {
        try {
            return read(directory, binding, reader);
        } catch (UnreadableFile damaged) {
            throw JournalCorruption.unreadable(damaged);
        }
    }

    /** Passes the records of the dropped segments in {@code past} to {@code reader}, if the journal lacks entries after {@code slot}. */
    public static void readDropped(Path past, Path directory, long binding, long slot, Consumer<LogRecord> reader)
            throws IOException {
        try {
            DirectoryFiles files = new DirectoryFiles(directory);
            FirstSegment first = FirstSegment.read(files, binding);
            if (slot < first.droppedSlot() && Files.isDirectory(past)) {
                new JournalReplay(files, binding, first, new SlotIndex(), reader).runDropped(new DirectoryFiles(past));
            }
        } catch (UnreadableFile damaged) {
            throw JournalCorruption.unreadable(damaged);
        }
    }

    private static JournalReport read(Path directory, long binding, Consumer<LogRecord> reader) throws IOException {
        DirectoryFiles files = new DirectoryFiles(directory);
        FirstSegment first = FirstSegment.read(files, binding);
        int segments = JournalReplay.indices(files, first).size();
        if (segments == 0) {
            throw JournalCorruption.missing(
                    files.pathOf(SegmentHeader.fileName(first.index())), "this data directory once had a journal");
        }
        Count count = new Count();
        @Nullable
        TornWrite torn = new JournalReplay(files, binding, first, new SlotIndex(), reader.andThen(count::take))
                .run()
                .torn();
        return new JournalReport(
                segments,
                count.records,
                count.firstSlot,
                count.lastSlot,
                first.droppedSlot(),
                Optional.ofNullable(torn));
    }

    private static final class Count {
        private long records;
        private long firstSlot;
        private long lastSlot;

        void take(LogRecord record) {
            records++;
            if (record instanceof LogRecord.Accepted accepted) {
                long slot = accepted.entry().slot();
                firstSlot = firstSlot == 0 ? slot : Math.min(firstSlot, slot);
                lastSlot = Math.max(lastSlot, slot);
            }
        }
    }
}
