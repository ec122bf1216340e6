package io.lockservice.server.storage.journal;

import io.lockservice.server.storage.files.SegmentFiles.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The content of a segment. Reads it in chunks when they are needed, so that a replica with a small heap can read its
 * journal: a whole segment may be larger than the heap. Not thread-safe.
 */
final class SegmentBytes {
    /** Larger than most batches. A larger batch is read as one chunk. */
    private static final int CHUNK_BYTES = 1 << 20;

    /** How many bytes {@link #isZero} compares. */
    static final int ZEROES = 4096;

    private static final byte[] ZERO = new byte[ZEROES];

    private final SegmentFile file;
    private final int length;
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int chunkOffset;

    /** The first {@code length} bytes of {@code file}, which must stay open. If it is shorter, the rest is zeroes. */
    SegmentBytes(SegmentFile file, int length) {
        this.file = file;
        this.length = length;
    }

    int length() {
        return length;
    }

    byte get(int offset) throws IOException {
        return chunkWith(offset, Byte.BYTES).get(offset - chunkOffset);
    }

    int getInt(int offset) throws IOException {
        return chunkWith(offset, Integer.BYTES).getInt(offset - chunkOffset);
    }

    long getLong(int offset) throws IOException {
        return chunkWith(offset, Long.BYTES).getLong(offset - chunkOffset);
    }

    /** Whether the next {@link #ZEROES} bytes are all zero. */
    boolean isZero(int offset) throws IOException {
        byte[] bytes = chunkWith(offset, ZEROES).array();
        int from = offset - chunkOffset;
        return Arrays.equals(bytes, from, from + ZEROES, ZERO, 0, ZEROES);
    }

    /** These bytes, in a buffer with an array. They are valid until the next call. */
    ByteBuffer slice(int offset, int count) throws IOException {
        return chunkWith(offset, count).slice(offset - chunkOffset, count);
    }

    /** The chunk from {@link #chunkOffset} on that has all {@code count} bytes at {@code offset}. */
    private ByteBuffer chunkWith(int offset, int count) throws IOException {
        if (offset < chunkOffset || offset + count > chunkOffset + chunk.limit()) {
            // Aligned, so that reading backwards needs few chunks too.
            chunkOffset = offset / CHUNK_BYTES * CHUNK_BYTES;
            read(Math.min(length, Math.max(chunkOffset + CHUNK_BYTES, offset + count)) - chunkOffset);
        }
        return chunk;
    }

    private void read(int count) throws IOException {
        if (chunk.capacity() < count) {
            chunk = ByteBuffer.allocate(count);
        }
        chunk.clear().limit(count);
        file.read(chunk, chunkOffset);
        Arrays.fill(chunk.array(), chunk.position(), count, (byte) 0);
    }
}
