package io.lockservice.api;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Splits large byte arrays in the replicated state into small pieces, to avoid wasting heap.
 *
 * <p>A collector such as G1 divides the heap into regions, and leaves the rest of a region unused if the next array does not fit. For
 * example, a 1 MiB region holds only one 530 KB array, or two 350 KB arrays. Without splitting, the state would therefore use more heap
 * than the cell estimates.
 *
 * <p>The bytes are stored as a {@code byte[]}, or as a {@code byte[][]} if they are split. The declared type is {@code Object}, because a
 * wrapper class would cost extra heap for each small file.
 */
public final class Pieces {
    private static final int PIECE_BYTES = 16 << 10;

    private Pieces() {}

    /**
     * Returns {@code bytes} itself if the array is small, and otherwise a {@code byte[][]} of its pieces. Do not modify the argument or the
     * result afterwards.
     */
    public static Object of(byte[] bytes) {
        if (bytes.length <= 2 * PIECE_BYTES) {
            return bytes;
        }
        byte[][] pieces = new byte[(bytes.length - 1) / PIECE_BYTES + 1][];
        Arrays.setAll(
                pieces, i -> Arrays.copyOfRange(bytes, i * PIECE_BYTES, Math.min(bytes.length, (i + 1) * PIECE_BYTES)));
        return pieces;
    }

    /** Returns the number of bytes in {@code storage}, which is a result of {@link #of}. */
    public static int length(Object storage) {
        return storage instanceof byte[][] pieces
                ? (pieces.length - 1) * PIECE_BYTES + pieces[pieces.length - 1].length
                : ((byte[]) storage).length;
    }

    /** Returns the bytes of {@code storage}, a result of {@link #of}, as one array. Callers must not change it. */
    public static byte[] joined(Object storage) {
        if (storage instanceof byte[] whole) {
            return whole;
        }
        ByteBuffer all = ByteBuffer.allocate(length(storage));
        forEach(storage, all::put);
        return all.array();
    }

    static void forEach(Object storage, Consumer<byte[]> action) {
        if (storage instanceof byte[][] pieces) {
            Arrays.asList(pieces).forEach(action);
        } else {
            action.accept((byte[]) storage);
        }
    }
}
