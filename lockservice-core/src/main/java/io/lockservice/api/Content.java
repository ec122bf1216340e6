package io.lockservice.api;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;

/** The content of a file. Contents are equal if their bytes are. Nobody may change the array. */
public final class Content {
    /** No bytes. */
    public static final Content EMPTY = new Content(new byte[0]);

    /** The most bytes that ZooKeeper takes in a request by default. */
    private static final int ZNODE_BYTES = 1 << 20;

    /** See {@link Pieces}. */
    private final Object kept;

    /** Content made of {@code bytes}, which the caller must not change afterwards. */
    public Content(byte[] bytes) {
        this.kept = bytes;
    }

    private Content(Object kept) {
        this.kept = kept;
    }

    /** Content that may stay in the state. If it is long, each call of {@link #bytes} makes a copy. */
    public static Content inPieces(byte[] bytes) {
        return new Content(Pieces.of(bytes));
    }

    /** The most bytes that the file {@code name} can get in a cell whose {@code files.maxContentBytes} is {@code configured}. */
    public static int limitFor(Name name, int configured) {
        return name.isIn(Name.ZNODES) ? Math.max(ZNODE_BYTES, configured) : configured;
    }

    /** Same as {@link #limitFor}, for a write over HTTP. A znode gets no more than {@code http.maxBodyBytes} there. */
    public static int limitInBody(Name name, int configured, int maxBodyBytes) {
        return Math.max(configured, Math.min(maxBodyBytes, limitFor(name, configured)));
    }

    /** The bytes; callers must not change them. */
    public byte[] bytes() {
        return Pieces.joined(kept);
    }

    /** Passes the bytes to {@code action} in order, without a copy. It must not change them. */
    public void forEachPiece(Consumer<byte[]> action) {
        Pieces.forEach(kept, action);
    }

    /** Whether both use the same memory. */
    public boolean sharesBytesWith(Content other) {
        return kept.equals(other.kept);
    }

    /** The length in bytes. */
    public int length() {
        return Pieces.length(kept);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Content content
                && length() == content.length()
                && (kept.getClass() == content.kept.getClass()
                        ? Objects.deepEquals(kept, content.kept)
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
