package io.lockservice.server.storage.checkpoint;

import io.lockservice.server.storage.files.Crc32c;
import io.lockservice.wire.Hash64;
import io.lockservice.wire.UnknownFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of a checkpoint file. It contains checksums of all bytes before it and of itself, because a MapDB file has
 * none.
 *
 * <p>Layout, big endian: a CRC32C for each {@link #BLOCK_BYTES} of the body, which is the file before the trailer. Then
 * a fixed tail: magic, format, slot, length of the body, and a CRC32C of the whole trailer up to there.
 *
 * @param slot the slot of the last command in the checkpoint
 * @param bodyBytes the length of the body
 * @param blockCrcs the checksums of the blocks. The last block may be shorter
 */
record Trailer(long slot, long bodyBytes, List<Integer> blockCrcs) {
    static final int BLOCK_BYTES = 1 << 20;

    private static final long MAGIC = 0x6c73_6368_6563_6b70L;
    private static final int FORMAT = 1;
    private static final int TAIL_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES + Integer.BYTES;

    /** Computes the trailer for the first {@code bodyBytes} of {@code file}, and reads all of them for that. */
    static Trailer of(FileChannel file, long slot, long bodyBytes, CheckpointWork work) throws IOException {
        int blocks = Math.toIntExact((bodyBytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
        List<Integer> crcs = new ArrayList<>(blocks);
        ByteBuffer buffer = ByteBuffer.allocateDirect(BLOCK_BYTES);
        for (int i = 0; i < blocks; i++) {
            long position = (long) i * BLOCK_BYTES;
            buffer.clear().limit((int) Math.min(BLOCK_BYTES, bodyBytes - position));
            readFully(file, buffer, position);
            crcs.add(Crc32c.of(buffer.flip()));
            work.worked(buffer.limit());
        }
        return new Trailer(slot, bodyBytes, crcs);
    }

    /**
     * Reads the trailer at the end of {@code file}.
     *
     * @param name the name of the file, for error messages
     * @throws DamagedCheckpoint if there is no trailer, or if it is damaged
     * @throws UnknownFormat if it is intact but has a format that this program does not know
     */
    static Trailer read(FileChannel file, String name) throws IOException {
        long size = file.size();
        if (size < TAIL_BYTES) {
            throw new DamagedCheckpoint("it is cut short: " + size + " bytes");
        }
        ByteBuffer tail = ByteBuffer.allocate(TAIL_BYTES);
        readFully(file, tail, size - TAIL_BYTES);
        tail.flip();
        if (tail.getLong() != MAGIC) {
            throw new DamagedCheckpoint("it does not end as a checkpoint does: cut short, or something else");
        }
        int format = tail.getInt();
        long slot = tail.getLong();
        long bodyBytes = tail.getLong();
        long blocks = bodyBytes < 0 ? -1 : (bodyBytes + BLOCK_BYTES - 1) / BLOCK_BYTES;
        if (blocks < 0 || bodyBytes + blocks * Integer.BYTES + TAIL_BYTES != size) {
            throw new DamagedCheckpoint("its length does not match its trailer");
        }
        ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(size - bodyBytes));
        readFully(file, whole, bodyBytes);
        whole.flip();
        int expected = whole.getInt(whole.limit() - Integer.BYTES);
        if (Crc32c.of(whole.duplicate().limit(whole.limit() - Integer.BYTES)) != expected) {
            throw new DamagedCheckpoint("the checksums in its trailer are corrupt");
        }
        UnknownFormat.refuse("The checkpoint " + name, format, FORMAT);
        List<Integer> crcs = new ArrayList<>();
        for (long i = 0; i < blocks; i++) {
            crcs.add(whole.getInt());
        }
        return new Trailer(slot, bodyBytes, crcs);
    }

    /** The bytes to write after the body. */
    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(blockCrcs.size() * Integer.BYTES + TAIL_BYTES);
        for (int each : blockCrcs) {
            out.putInt(each);
        }
        out.putLong(MAGIC).putInt(FORMAT).putLong(slot).putLong(bodyBytes);
        out.putInt(Crc32c.of(out.duplicate().flip()));
        return out.flip();
    }

    /** The length of the file including this trailer. */
    long fileBytes() {
        return bodyBytes + (long) blockCrcs.size() * Integer.BYTES + TAIL_BYTES;
    }

    /** A hash of the whole file, computed from the checksums of its blocks. */
    long fileHash() {
        Hash64 hash = new Hash64().add(slot).add(bodyBytes);
        for (int each : blockCrcs) {
            hash.add(each);
        }
        return hash.value();
    }

    /** Throws if a block of the actual body has another checksum. */
    void expect(Trailer actual) throws DamagedCheckpoint {
        for (int i = 0; i < blockCrcs.size(); i++) {
            if (!blockCrcs.get(i).equals(actual.blockCrcs.get(i))) {
                throw new DamagedCheckpoint("the bytes from offset " + (long) i * BLOCK_BYTES + " on are damaged");
            }
        }
    }

    private static void readFully(FileChannel file, ByteBuffer into, long position) throws IOException {
        long at = position;
        while (into.hasRemaining()) {
            int read = file.read(into, at);
            if (read < 0) {
                throw new DamagedCheckpoint("it is cut short");
            }
            at += read;
        }
    }
}
