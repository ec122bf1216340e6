package io.lockservice.api;

import java.util.Arrays;

/** The content of a file. Contents are equal if their bytes are. Nobody may change the array. */
public final class Content {
    /** No bytes. */
    public static final Content EMPTY = new Content(new byte[0]);

    /** The most bytes that ZooKeeper takes in a request by default. */
    private static final int ZNODE_BYTES = 1 << 20;

    private final byte[] bytes;

    /** Content made of {@code bytes}, which the caller must not change afterwards. */
    public Content(byte[] bytes) {
        this.bytes = bytes;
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
        return bytes;
    }

    /** The length in bytes. */
    public int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Content content && Arrays.equals(bytes, content.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Content[" + bytes.length + " bytes]";
    }
}
