package io.lockservice.server.storage.journal;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Iterates over the batches of one segment, as long as each one is intact and follows the previous one. */
final class SegmentScan {
    private final SegmentBytes bytes;
    private final BatchFraming framing;
    private long nextSequence;
    private int end = SegmentHeader.BLOCK_BYTES;
    private boolean sealed;
    private @Nullable BatchFrame last;

    /** Scans the whole segment. */
    SegmentScan(SegmentHeader header, SegmentBytes bytes) {
        this.bytes = bytes;
        this.framing = new BatchFraming(header);
        this.nextSequence = header.firstSequence();
    }

    /** The next batch of records, or null at the end of the intact batches, for whatever reason they end. */
    @Nullable
    BatchFrame next() throws IOException {
        BatchFrame frame = sealed ? null : framing.at(bytes, end);
        if (frame == null || frame.sequence() != nextSequence) {
            return null;
        }
        end = frame.end();
        if (frame.kind() == BatchFraming.SEAL) {
            sealed = true;
            return null;
        }
        nextSequence++;
        last = frame;
        return frame;
    }

    /** The offset after the last intact batch. */
    int end() {
        return end;
    }

    /** The sequence number that the next batch must have. */
    long nextSequence() {
        return nextSequence;
    }

    /** Whether the segment has a seal, which proves that there is a next segment. */
    boolean isSealed() {
        return sealed;
    }

    /** The last intact batch of records, or null if there is none. */
    @Nullable
    BatchFrame last() {
        return last;
    }

    /** An intact batch at or after {@link #end} that does not follow the previous one, or null if there is none. */
    @Nullable
    BatchFrame stray() throws IOException {
        BatchFrame frame = framing.at(bytes, end);
        return frame != null ? frame : framing.firstBehind(bytes, end);
    }

    /** The offset from which the segment contains only zeroes. At least {@link #end}. */
    int zeroFrom() throws IOException {
        int from = bytes.length();
        // Compare blocks first, because most of the newest segment is usually unused.
        while (from - SegmentBytes.ZEROES >= end && bytes.isZero(from - SegmentBytes.ZEROES)) {
            from -= SegmentBytes.ZEROES;
        }
        while (from > end && bytes.get(from - 1) == 0) {
            from--;
        }
        return from;
    }
}
