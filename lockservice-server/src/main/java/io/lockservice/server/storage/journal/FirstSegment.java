package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.server.storage.files.SegmentFiles;
import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import io.lockservice.wire.UnknownFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A record of the first segment that is still needed, because older ones were dropped. It is durable before the old
 * segments are deleted. So a missing segment from this one on is a loss, and an existing segment before it can be
 * deleted.
 *
 * @param index the index of the first segment that is needed, at least 1
 * @param droppedSlot entries up to this slot may be deleted, because a checkpoint contains them
 */
record FirstSegment(long index, long droppedSlot) {
    /** The name of the file. */
    static final String FILE = "first";

    /** The value if there is no file, because nothing was dropped yet. */
    static final FirstSegment NONE = new FirstSegment(1, 0);

    private static final String NEW = "first.new";
    private static final byte[] MAGIC = "LSJFIRST".getBytes(StandardCharsets.US_ASCII);
    private static final int FORMAT_VERSION = 1;
    private static final int CRC_OFFSET = 36;
    private static final int BYTES = CRC_OFFSET + Integer.BYTES;

    /** Reads the record in {@code files}, which must belong to the data directory {@code binding}. */
    static FirstSegment read(SegmentFiles files, long binding) throws IOException {
        if (!files.names().contains(FILE)) {
            return NONE;
        }
        String path = files.pathOf(FILE);
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        try (SegmentFile file = files.openToRead(FILE)) {
            if (file.size() < BYTES) {
                throw JournalCorruption.shortened(path, file.size(), BYTES);
            }
            file.read(bytes, 0);
        }
        byte[] magic = new byte[MAGIC.length];
        bytes.clear().get(magic);
        int version = bytes.getInt();
        FirstSegment note = new FirstSegment(bytes.getLong(20), bytes.getLong(28));
        if (!Arrays.equals(magic, MAGIC) || bytes.getInt(CRC_OFFSET) != Crc32c.of(bytes.slice(0, CRC_OFFSET))) {
            throw JournalCorruption.at(path, 0, "the note of the journal's first segment does not match its checksum");
        }
        UnknownFormat.refuse("The journal's note " + path, version, FORMAT_VERSION);
        if (bytes.getLong() != binding) {
            throw JournalCorruption.at(path, 12, "the note belongs to another replica's data directory");
        }
        return note;
    }

    /**
     * Durably replaces the record. Returns false if the new file could not be written, which changes nothing. A failure
     * from the renaming on is thrown.
     */
    boolean write(SegmentFiles files, long binding) throws IOException {
        try (SegmentFile file = files.create(NEW)) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES);
            bytes.put(MAGIC)
                    .putInt(FORMAT_VERSION)
                    .putLong(binding)
                    .putLong(index)
                    .putLong(droppedSlot);
            bytes.putInt(Crc32c.of(bytes.slice(0, CRC_OFFSET)));
            file.write(bytes.clear(), 0);
            file.force();
        } catch (IOException full) {
            return false;
        }
        files.rename(NEW, FILE);
        files.force();
        return true;
    }
}
