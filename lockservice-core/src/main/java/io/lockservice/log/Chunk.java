package io.lockservice.log;

import java.util.Arrays;

/** A part of a checkpoint file. Chunks are equal if they are the same bytes of the same file. */
public final class Chunk {
    private final CheckpointName name;
    private final long offset;
    private final byte[] bytes;

    /** The bytes of {@code name} that start at {@code offset}. The array is not copied. */
    public Chunk(CheckpointName name, long offset, byte[] bytes) {
        this.name = name;
        this.offset = offset;
        this.bytes = bytes;
    }

    /** The file that this chunk belongs to. */
    public CheckpointName name() {
        return name;
    }

    /** Offset of the first byte in the file. */
    public long offset() {
        return offset;
    }

    /** The content, empty if the file does not exist. Callers must not change the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Offset of the next chunk. */
    public long endOffset() {
        return offset + bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Chunk chunk
                && name.equals(chunk.name)
                && offset == chunk.offset
                && Arrays.equals(bytes, chunk.bytes);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Long.hashCode(offset);
    }

    @Override
    public String toString() {
        return "Chunk[" + name + ", " + offset + ", " + bytes.length + " bytes]";
    }
}
