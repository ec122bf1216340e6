package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import java.io.IOException;

/**
 * The newest segment, to which batches are appended. Not thread-safe.
 *
 * <p>The next segment gets its header and its name before the old one gets its seal. Each step is synced before the next, so a crash
 * never leaves a segment short or without a header.
 */
final class OpenSegment {
    private final SegmentHeader header;
    private final SegmentFile file;
    private final BatchFraming framing;
    private int end;

    /** A segment whose last batch ends at {@code end}, in bytes from the start of the file. */
    OpenSegment(SegmentHeader header, SegmentFile file, int end) {
        this.header = header;
        this.file = file;
        this.framing = new BatchFraming(header);
        this.end = end;
    }

    /**
     * Turns the prepared file into a segment. The header, the zeroes and the length are durable before the file is
     * renamed. So a crash never leaves a segment that is too short or has no intact header.
     */
    static OpenSegment create(SegmentFiles files, SegmentFile spare, SegmentHeader header) throws IOException {
        spare.write(header.encode(), 0);
        spare.force();
        files.rename(SegmentPreparer.SPARE, SegmentHeader.fileName(header.index()));
        files.force();
        return new OpenSegment(header, spare, SegmentHeader.BLOCK_BYTES);
    }

    SegmentHeader header() {
        return header;
    }

    /** The offset for the next batch, in bytes from the start of the file. */
    int end() {
        return end;
    }

    /** Whether there is space for a batch of this size and for the seal after it. */
    boolean hasRoomFor(int frameBytes) {
        return frameBytes <= header.lengthBytes() - end - BatchFraming.HEAD_BYTES;
    }

    /** Whether it is time to prepare the next segment. */
    boolean isAQuarterFull() {
        return end > header.lengthBytes() / 4;
    }

    /** Whether the next segment is needed soon. */
    boolean isHalfFull() {
        return end > header.lengthBytes() / 2;
    }

    /**
     * Writes and syncs a batch, and moves the end after it. The write goes on to the end of its last block, with the zeroes
     * that are there already. The operating system may have dropped the prepared block from its cache, and would then have
     * to read it from the disk before it changes a part of it.
     */
    void append(BatchBuffer batch, int kind, long sequence) throws IOException {
        int nextEnd = end + BatchFraming.frameBytes(batch.payloadBytes());
        int zeroes = Math.min(Math.floorMod(-nextEnd, SegmentHeader.BLOCK_BYTES), header.lengthBytes() - nextEnd);
        file.write(batch.complete(framing, kind, sequence, zeroes), end);
        file.force();
        end = nextEnd;
    }

    void close() throws IOException {
        file.close();
    }
}
