package io.lockservice.api;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/** The content of a file. Two instances are equal if they hold the same bytes. The underlying byte array must not be modified. */
public final class Content {
    /** No bytes. */
    public static final Content EMPTY = new Content(new byte[0]);

    /** ZooKeeper's default limit on the size of a request, in bytes. */
    private static final int MAX_ZNODE_BYTES = 1 << 20;

    /** The bytes, as one {@code byte[]} or split into a {@code byte[][]}. See {@link Pieces}. */
    private final Object storage;

    /** Content made of {@code bytes}, which the caller must not change afterwards. */
    public Content(byte[] bytes) {
        this.storage = bytes;
    }

    private Content(Object storage) {
        this.storage = storage;
    }

    /**
     * Creates content for storage in the replicated state. Long content is split into {@link Pieces}, and each call of {@link #bytes} then
     * makes a copy.
     */
    public static Content inPieces(byte[] bytes) {
        return new Content(Pieces.of(bytes));
    }

    /**
     * Returns the maximum size of the file {@code name}, in bytes. This is the configured limit, except that the limit for a ZooKeeper
     * znode is at least 1 MiB.
     *
     * @param configured the cell's {@code files.maxContentBytes} setting
     */
    public static int limitFor(Name name, int configured) {
        return name.isIn(Name.ZNODES) ? Math.max(MAX_ZNODE_BYTES, configured) : configured;
    }

    /**
     * Returns the maximum size of the file {@code name} when it is written over HTTP. Any file may be as large as {@code configured}. A
     * ZooKeeper znode may be larger, as long as it exceeds neither 1 MiB nor {@code maxBodyBytes}.
     *
     * @param configured the cell's {@code files.maxContentBytes} setting
     * @param maxBodyBytes the cell's {@code http.maxBodyBytes} setting
     */
    public static int limitInBody(Name name, int configured, int maxBodyBytes) {
        return Math.max(configured, Math.min(maxBodyBytes, limitFor(name, configured)));
    }

    /** The bytes; callers must not change them. */
    public byte[] bytes() {
        return Pieces.joined(storage);
    }

    /** Passes the bytes to {@code action} in order, without copying them. The action must not modify the arrays that it receives. */
    public void forEachPiece(Consumer<byte[]> action) {
        Pieces.forEach(storage, action);
    }

    /** Whether this content and {@code other} are backed by the same array. */
    public boolean sharesBytesWith(Content other) {
        return storage.equals(other.storage);
    }

    /** Whether the content begins with these bytes. Content that is stored in {@link Pieces} never does. */
    boolean startsWith(byte[] start) {
        return storage instanceof byte[] bytes
                && bytes.length >= start.length
                && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
    }

    /** The length in bytes. */
    public int length() {
        return Pieces.length(storage);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Content content
                && length() == content.length()
                && (storage.getClass() == content.storage.getClass()
                        ? Objects.deepEquals(storage, content.storage)
                        : Arrays.equals(bytes(), content.bytes()));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes());
    }

    @Override
    public String toString() {
        return "Content[" + length() + " bytes]";
    }
}
