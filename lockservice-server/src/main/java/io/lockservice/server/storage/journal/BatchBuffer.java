package io.lockservice.server.storage.journal;

import io.lockservice.log.LogRecord;
import io.lockservice.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Collects the records of one batch in a reusable direct buffer, so that the batch needs only one write. Not
 * thread-safe.
 */
final class BatchBuffer {
    private static final int INITIAL_BYTES = 1 << 16;
    private static final byte[] ZEROES = new byte[SegmentHeader.BLOCK_BYTES];

    private final RecordFormat format;
    private final int batchBytes;
    private final WireWriter body = new WireWriter(1 << 10);
    private ByteBuffer frame = ByteBuffer.allocateDirect(INITIAL_BYTES);
    private int[] offsets = new int[64];
    private int count;

    /** Creates a buffer for up to {@code batchBytes} of records, or for one record that is larger. */
    BatchBuffer(RecordFormat format, int batchBytes) {
        this.format = format;
        this.batchBytes = batchBytes;
        clear();
    }

    /** Removes all records, to start the next batch. */
    void clear() {
        frame.clear().position(BatchFraming.HEAD_BYTES);
        count = 0;
    }

    /**
     * Adds a record. Returns false and adds nothing if the record does not fit, so that it must go into the next batch.
     */
    boolean add(LogRecord record) {
        body.clear();
        RecordFormat.writeBody(record, body);
        int needed = RecordFormat.HEAD_BYTES + body.length();
        if (count > 0 && payloadBytes() + needed > batchBytes) {
            return false;
        }
        ensure(needed);
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
        }
        offsets[count++] = frame.position();
        format.put(frame, body);
        return true;
    }

    /** The number of records in this batch. */
    int count() {
        return count;
    }

    /** The offset of record {@code i} from the start of the frame. */
    int offset(int i) {
        return offsets[i];
    }

    /** The size of the records so far, in bytes. */
    int payloadBytes() {
        return frame.position() - BatchFraming.HEAD_BYTES;
    }

    /**
     * Returns the frame and {@code zeroes} after it, ready to be written. Afterwards, only {@link #clear} may be called.
     *
     * @param zeroes less than a block
     */
    ByteBuffer complete(BatchFraming framing, int kind, long sequence, int zeroes) {
        framing.complete(frame, kind, sequence, payloadBytes());
        int end = frame.limit();
        return frame.limit(end + zeroes).put(end, ZEROES, 0, zeroes);
    }

    private void ensure(int more) {
        // The padding after the last record and the zeroes after the frame need space, too.
        int needed = frame.position() + more + BatchFraming.HEAD_BYTES + ZEROES.length;
        if (needed > frame.capacity()) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(2 * frame.capacity(), needed));
            frame = larger.put(frame.flip());
        }
    }
}
