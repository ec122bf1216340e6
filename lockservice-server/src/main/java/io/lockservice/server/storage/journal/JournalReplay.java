package io.lockservice.server.storage.journal;

import io.lockservice.log.LogRecord;
import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import io.lockservice.wire.UnknownFormat;
import io.lockservice.wire.WireException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole journal and distinguishes an unfinished last write from damage. Changes nothing. These cases are
 * damage:
 *
 * <ul>
 *   <li>A header is not intact. It was durable before the file got its name.
 *   <li>The newest segment is shorter than its header says. Its full length was durable before the file got its name,
 *       so a crash cannot explain that, and acknowledged batches may be lost.
 *   <li>A segment does not end with the batch before the first one of the next segment. The next segment is created
 *       only after that batch was synced.
 *   <li>The newest segment is sealed. A seal is written only after the next segment was durable.
 *   <li>In the newest segment, an intact batch follows bytes that are neither an intact batch nor zero. {@link
 *       BatchFraming} explains why.
 * </ul>
 *
 * Any other bytes after the last intact batch of the newest segment are a torn write.
 */
final class JournalReplay {
    private final SegmentFiles files;
    private final long binding;
    private final FirstSegment first;
    private final SlotIndex index;
    private final Consumer<LogRecord> consumer;

    JournalReplay(SegmentFiles files, long binding, FirstSegment first, SlotIndex index, Consumer<LogRecord> consumer) {
        this.files = files;
        this.binding = binding;
        this.first = first;
        this.index = index;
        this.consumer = consumer;
    }

    /**
     * The end of a journal.
     *
     * @param header the header of the newest segment
     * @param offset the offset for the next batch
     * @param nextSequence the sequence number of the next batch
     * @param lastBatch a copy of the last batch in this segment, or null if it has none
     * @param torn the torn write to cut before the next batch, or null if there is none
     */
    record End(
            SegmentHeader header,
            int offset,
            long nextSequence,
            @Nullable ByteBuffer lastBatch,
            @Nullable TornWrite torn) {}

    /**
     * The indices of the segments in {@code files}, in ascending order, without those that were dropped before {@code
     * first}.
     */
    static List<Long> indices(SegmentFiles files, FirstSegment first) throws IOException {
        return files.names().stream()
                .map(SegmentHeader::indexOf)
                .filter(segment -> segment >= first.index())
                .sorted()
                .toList();
    }

    /**
     * Whether there is only a first segment, and it is too short and contains nothing after its header. If no journal
     * is known to have been created, nothing is lost with that file.
     *
     * @throws JournalCorruption if the header is not intact
     */
    static boolean isUnfinishedFirst(SegmentFiles files, long binding) throws IOException {
        if (!indices(files, FirstSegment.NONE).equals(List.of(1L))) {
            return false;
        }
        String name = SegmentHeader.fileName(1);
        try (SegmentFile file = files.openToRead(name)) {
            if (file.size() < SegmentHeader.BLOCK_BYTES) {
                return true;
            }
            SegmentHeader header = header(file, files.pathOf(name), binding, 1);
            if (file.size() >= header.lengthBytes()) {
                return false;
            }
            SegmentBytes bytes = new SegmentBytes(file, (int) file.size());
            return new SegmentScan(header, bytes).zeroFrom() == SegmentHeader.BLOCK_BYTES;
        }
    }

    private static SegmentHeader header(SegmentFile file, String path, long binding, long segment) throws IOException {
        if (file.size() < SegmentHeader.BLOCK_BYTES) {
            throw JournalCorruption.shortened(path, file.size(), SegmentHeader.BLOCK_BYTES);
        }
        ByteBuffer block = ByteBuffer.allocate(SegmentHeader.BLOCK_BYTES);
        file.read(block, 0);
        return SegmentHeader.decode(block, path, binding, segment);
    }

    /** Reads all segments. There must be at least one. */
    End run() throws IOException {
        List<SegmentHeader> headers = headers();
        scanAllButLast(headers);
        return newest(headers.getLast());
    }

    /** Reads the dropped segments in {@code past} that lead up to this journal without a gap. */
    void runDropped(SegmentFiles past) throws IOException {
        Set<Long> kept = Set.copyOf(indices(past, FirstSegment.NONE));
        List<SegmentHeader> headers =
                new ArrayList<>(headers().stream().limit(1).toList());
        for (long segment = first.index() - 1; kept.contains(segment); segment--) {
            String name = SegmentHeader.fileName(segment);
            try (SegmentFile file = past.openToRead(name)) {
                headers.add(0, header(file, past.pathOf(name), binding, segment));
            }
        }
        new JournalReplay(past, binding, first, index, consumer).scanAllButLast(headers);
    }

    private void scanAllButLast(List<SegmentHeader> headers) throws IOException {
        for (int i = 0; i < headers.size() - 1; i++) {
            SegmentHeader header = headers.get(i);
            try (SegmentFile file = files.openToRead(name(header))) {
                SegmentScan scan = scan(header, new SegmentBytes(file, header.lengthBytes()));
                expectComplete(header, scan, headers.get(i + 1).firstSequence());
            }
        }
    }

    private List<SegmentHeader> headers() throws IOException {
        List<SegmentHeader> headers = new ArrayList<>();
        for (long segment : indices(files, first)) {
            long expected = first.index() + headers.size();
            String name = SegmentHeader.fileName(expected);
            if (segment != expected) {
                throw JournalCorruption.missing(files.pathOf(name), "later segments of the journal exist");
            }
            try (SegmentFile file = files.openToRead(name)) {
                headers.add(header(file, files.pathOf(name), binding, segment));
            }
        }
        return headers;
    }

    private SegmentScan scan(SegmentHeader header, SegmentBytes bytes) throws IOException {
        SegmentScan scan = new SegmentScan(header, bytes);
        for (BatchFrame frame = scan.next(); frame != null; frame = scan.next()) {
            deliver(header, bytes, frame);
        }
        return scan;
    }

    /**
     * Passes the records of a batch to the consumer. The batch's checksum matched, so a record that cannot be read is
     * not damaged but has an unknown format.
     */
    private void deliver(SegmentHeader header, SegmentBytes bytes, BatchFrame frame) throws IOException {
        int offset = frame.payloadOffset();
        while (offset < frame.payloadEnd()) {
            int body = offset + RecordFormat.HEAD_BYTES;
            int length = body > frame.payloadEnd() ? 0 : bytes.getInt(offset);
            if (length < 1 || length > frame.payloadEnd() - body) {
                throw unknown(header, offset, "its length makes no sense");
            }
            ByteBuffer content = bytes.slice(body, length);
            LogRecord record;
            try {
                record = RecordFormat.readBody(content.array(), content.arrayOffset(), length);
            } catch (WireException unknown) {
                throw unknown(header, offset, String.valueOf(unknown.getMessage()));
            }
            index.add(record, SlotIndex.position(header.index(), offset));
            consumer.accept(record);
            offset = body + length;
        }
    }

    private UnknownFormat unknown(SegmentHeader header, int offset, String why) {
        return new UnknownFormat("The journal " + path(header) + " has a record at offset " + offset
                + " that this server cannot read (" + why + ")");
    }

    private void expectComplete(SegmentHeader header, SegmentScan scan, long successorsFirst) {
        if (scan.nextSequence() != successorsFirst) {
            throw JournalCorruption.at(
                    path(header),
                    scan.end(),
                    "batch " + scan.nextSequence() + " is damaged or lost, and the next segment starts with batch "
                            + successorsFirst);
        }
    }

    private End newest(SegmentHeader header) throws IOException {
        try (SegmentFile file = files.openToRead(name(header))) {
            if (file.size() < header.lengthBytes()) {
                throw JournalCorruption.shortened(path(header), file.size(), header.lengthBytes());
            }
            SegmentBytes bytes = new SegmentBytes(file, header.lengthBytes());
            SegmentScan scan = scan(header, bytes);
            if (scan.isSealed()) {
                String successor = SegmentHeader.fileName(header.index() + 1);
                throw JournalCorruption.missing(files.pathOf(successor), "the segment before says that it was written");
            }
            BatchFrame last = scan.last();
            ByteBuffer lastBatch = last == null ? null : copy(bytes.slice(last.offset(), last.end() - last.offset()));
            return new End(header, scan.end(), scan.nextSequence(), lastBatch, torn(header, scan));
        }
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    }

    private @Nullable TornWrite torn(SegmentHeader header, SegmentScan scan) throws IOException {
        int tornEnd = scan.zeroFrom();
        if (tornEnd > scan.end()) {
            BatchFrame stray = scan.stray();
            if (stray != null) {
                throw JournalCorruption.at(
                        path(header),
                        scan.end(),
                        "batch " + scan.nextSequence() + " is damaged, and a sound batch (number " + stray.sequence()
                                + ") follows at offset " + stray.offset()
                                + ", which was written only after the damaged one was safely on disk");
            }
        }
        return tornEnd == scan.end() ? null : new TornWrite(path(header), scan.end(), tornEnd - scan.end());
    }

    private static String name(SegmentHeader header) {
        return SegmentHeader.fileName(header.index());
    }

    private String path(SegmentHeader header) {
        return files.pathOf(name(header));
    }
}
