package io.lockservice.server.storage.journal;

import io.lockservice.wire.UnknownFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The format of the batches in one segment: a head of 24 bytes, the records, zeroes up to a multiple of 8, and one
 * CRC32C over all of it.
 *
 * <p><b>Why there is one checksum for each batch.</b> The disk may persist the sectors of one write in any order, so
 * after a crash the last batch can have a bad beginning and a good end. With a checksum for each record, a good record
 * after a bad one would prove nothing. With one checksum, a batch is either complete or missing. A batch is written
 * only after the previous one was synced. So a good batch after a bad one proves that the bad one was durable once and
 * was damaged later. A bad batch with no good one after it is an unfinished write, or damage that looks the same. To
 * rule out the latter after an orderly stop, closing the journal appends an empty batch, so that the last batch
 * contains no records.
 *
 * <p><b>Why old bytes are never mistaken for a batch.</b> Every frame starts with a marker, and every checksum with a
 * salt. Both are derived from the data directory's random number and the index of the segment. The sequence number must
 * follow that of the previous batch. So neither blocks of other files nor content that a client chose can look like a
 * batch. In addition, files are filled with zeroes before their first use and after a torn write was cut.
 */
final class BatchFraming {
    /** Marker, checksum, sequence number, length of the records, kind. */
    static final int HEAD_BYTES = 24;

    /** The kind of a batch of records. */
    static final int RECORDS = 1;

    /**
     * The kind of the batch that ends a segment after the next one was created. If the newest segment has it, a file is
     * missing.
     */
    static final int SEAL = 2;

    private static final int ALIGNMENT = 8;
    private static final int CRC_OFFSET = 4;
    private static final int SEQUENCE_OFFSET = 8;
    private static final int LENGTH_OFFSET = 16;
    private static final int KIND_OFFSET = 20;

    private final byte[] salt;
    private final int marker;
    private final String segmentName;

    BatchFraming(SegmentHeader header) {
        segmentName = SegmentHeader.fileName(header.index());
        salt = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(header.binding())
                .putLong(header.index())
                .array();
        // Never 0, because unwritten space starts with 0.
        marker = (int) salted().getValue() | 1;
    }

    /** The size of a batch with {@code payloadBytes} of records, in bytes. */
    static int frameBytes(int payloadBytes) {
        return HEAD_BYTES + (payloadBytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }

    /**
     * Writes the head, the padding and the checksum of {@code frame}. Its records must start at {@link #HEAD_BYTES}.
     */
    void complete(ByteBuffer frame, int kind, long sequence, int payloadBytes) {
        int end = frameBytes(payloadBytes);
        frame.clear().putInt(marker).putInt(0).putLong(sequence).putInt(payloadBytes);
        frame.put((byte) kind).put((byte) 0).putShort((short) 0);
        for (int padding = HEAD_BYTES + payloadBytes; padding < end; padding++) {
            frame.put(padding, (byte) 0);
        }
        frame.putInt(CRC_OFFSET, crc(frame.slice(0, end))).position(0).limit(end);
    }

    /**
     * The intact batch at {@code offset}, or null if there is none.
     *
     * @throws UnknownFormat if there is one of a kind that this program does not know, which must not be mistaken for
     *     damage
     */
    @Nullable
    BatchFrame at(SegmentBytes segment, int offset) throws IOException {
        if (offset > segment.length() - HEAD_BYTES || segment.getInt(offset) != marker) {
            return null;
        }
        int payloadBytes = segment.getInt(offset + LENGTH_OFFSET);
        int kind = segment.get(offset + KIND_OFFSET);
        if (payloadBytes < 0 || payloadBytes > segment.length() - offset - HEAD_BYTES) {
            return null;
        }
        BatchFrame frame = new BatchFrame(offset, segment.getLong(offset + SEQUENCE_OFFSET), kind, payloadBytes);
        if (frame.end() > segment.length()
                || segment.getInt(offset + CRC_OFFSET) != crc(segment.slice(offset, frame.end() - offset))) {
            return null;
        }
        if (kind != RECORDS && kind != SEAL) {
            throw new UnknownFormat(
                    "The journal " + segmentName + " has a batch at offset " + offset + " of the unknown kind " + kind);
        }
        return frame;
    }

    /** The first intact batch after {@code offset}, at any aligned position, or null if there is none. */
    @Nullable
    BatchFrame firstBehind(SegmentBytes segment, int offset) throws IOException {
        for (int next = offset + ALIGNMENT; next <= segment.length() - HEAD_BYTES; next += ALIGNMENT) {
            BatchFrame frame = at(segment, next);
            if (frame != null) {
                return frame;
            }
        }
        return null;
    }

    private int crc(ByteBuffer frame) {
        CRC32C crc = salted();
        crc.update(frame.slice(SEQUENCE_OFFSET, frame.limit() - SEQUENCE_OFFSET));
        return (int) crc.getValue();
    }

    private CRC32C salted() {
        CRC32C crc = new CRC32C();
        crc.update(salt);
        return crc;
    }
}
