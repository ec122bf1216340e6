package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.wire.UnknownFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * The first block of a segment, written once, before the file gets its name.
 *
 * @param binding the data incarnation of the data directory that the segment belongs to
 * @param index the index of the segment, from 1 without gaps
 * @param firstSequence the sequence number of its first batch. The previous segment must end with the batch before that
 * @param lengthBytes the length of the whole file
 */
record SegmentHeader(long binding, long index, long firstSequence, int lengthBytes) {
    /** Batches start at this offset. The header has its own page, so that writing a batch does not rewrite it. */
    static final int BLOCK_BYTES = 4096;

    static final int FORMAT_VERSION = 1;

    private static final byte[] MAGIC = "LSJOURNL".getBytes(StandardCharsets.US_ASCII);
    private static final int CRC_OFFSET = 48;

    static String fileName(long index) {
        return String.format(Locale.ROOT, "segment-%016d.journal", index);
    }

    /** The index in {@code fileName}, or 0 if it is not the name of a segment. */
    static long indexOf(String fileName) {
        if (!fileName.matches("segment-[0-9]{16}\\.journal")) {
            return 0;
        }
        return Long.parseLong(fileName.substring("segment-".length(), fileName.indexOf('.')));
    }

    /** The block to write at the start of the file. */
    ByteBuffer encode() {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        block.put(MAGIC).putInt(FORMAT_VERSION).putInt(BLOCK_BYTES);
        block.putLong(binding).putLong(index).putLong(firstSequence).putLong(lengthBytes);
        block.putInt(Crc32c.of(block.slice(0, CRC_OFFSET)));
        return block.clear();
    }

    /**
     * Reads a header.
     *
     * @param block the first {@link #BLOCK_BYTES} of the file, padded with zeroes if the file is shorter
     * @param expectedIndex the index in the file name
     */
    static SegmentHeader decode(ByteBuffer block, String file, long expectedBinding, long expectedIndex) {
        byte[] magic = new byte[MAGIC.length];
        ByteBuffer in = block.duplicate().clear().get(magic);
        if (!Arrays.equals(magic, MAGIC)) {
            throw JournalCorruption.at(file, 0, "this is not the header of a journal segment");
        }
        // Check this before the format, so that a damaged byte is not mistaken for another format.
        if (block.getInt(CRC_OFFSET) != Crc32c.of(block.slice(0, CRC_OFFSET))) {
            throw JournalCorruption.at(file, CRC_OFFSET, "the segment's header does not match its checksum");
        }
        UnknownFormat.refuse("The journal segment " + file, in.getInt(), FORMAT_VERSION);
        int blockBytes = in.getInt();
        SegmentHeader header = new SegmentHeader(in.getLong(), in.getLong(), in.getLong(), (int) in.getLong());
        if (blockBytes != BLOCK_BYTES) {
            throw JournalCorruption.at(file, 12, "the segment's header has " + blockBytes + " bytes");
        }
        if (header.binding != expectedBinding) {
            throw JournalCorruption.at(file, 16, "the segment belongs to another replica's data directory");
        }
        if (header.index != expectedIndex) {
            throw JournalCorruption.at(file, 24, "this is segment " + header.index + " under another's name");
        }
        return header;
    }
}
