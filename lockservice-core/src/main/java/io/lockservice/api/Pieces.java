package io.lockservice.api;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Keeps long bytes of the state in short arrays, so that they take the heap that the state counts. A collector such as G1 never lets an
 * array share a region unless it fits. So one array of 530 KB takes 1 MiB, and one of 350 KB takes 512 KiB.
 *
 * <p>The kept form is a {@code byte[]} or a {@code byte[][]}. An object around it would cost heap for each small file.
 */
public final class Pieces {
    private static final int PIECE_BYTES = 16 << 10;

    private Pieces() {}

    /** The form in which to keep {@code bytes}. Nobody may change them afterwards. */
    public static Object of(byte[] bytes) {
        if (bytes.length <= 2 * PIECE_BYTES) {
            return bytes;
        }
        byte[][] pieces = new byte[(bytes.length - 1) / PIECE_BYTES + 1][];
        Arrays.setAll(
                pieces, i -> Arrays.copyOfRange(bytes, i * PIECE_BYTES, Math.min(bytes.length, (i + 1) * PIECE_BYTES)));
        return pieces;
    }

    /** The number of bytes. */
    public static int length(Object kept) {
        return kept instanceof byte[][] pieces
                ? (pieces.length - 1) * PIECE_BYTES + pieces[pieces.length - 1].length
                : ((byte[]) kept).length;
    }

    /** The bytes as one array, which callers must not change. */
    public static byte[] joined(Object kept) {
        if (kept instanceof byte[] whole) {
            return whole;
        }
        ByteBuffer all = ByteBuffer.allocate(length(kept));
        forEach(kept, all::put);
        return all.array();
    }

    static void forEach(Object kept, Consumer<byte[]> action) {
        if (kept instanceof byte[][] pieces) {
            Arrays.asList(pieces).forEach(action);
        } else {
            action.accept((byte[]) kept);
        }
    }
}
