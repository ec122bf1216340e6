package io.lockservice.wire;

/**
 * 64-bit hashes that are the same on every replica and in every version. They detect accidental differences, not
 * attacks. Not thread-safe.
 */
public final class Hash64 {
    private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private long hash = OFFSET_BASIS;

    /**
     * FNV-1a of {@code bytes} with the standard 64-bit parameters, so that programs in other languages can compute it.
     */
    public static long fnv1a(byte[] bytes) {
        return fnv1a(OFFSET_BASIS, bytes, bytes.length);
    }

    private static long fnv1a(long start, byte[] bytes, int length) {
        long hash = start;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ (bytes[i] & 0xFF)) * PRIME;
        }
        return hash;
    }

    public Hash64 add(long value) {
        hash = (hash ^ value) * SPREAD;
        hash ^= hash >>> 32;
        return this;
    }

    /** Adds a text with its length, so that "ab", "c" and "a", "bc" give different hashes. */
    public Hash64 add(String text) {
        add(text.length());
        for (int i = 0; i < text.length(); i++) {
            add(text.charAt(i));
        }
        return this;
    }

    /** Adds what was written, with its length and without copying it. */
    public Hash64 add(WireWriter written) {
        add(written.length());
        return add(fnv1a(OFFSET_BASIS, written.buffer(), written.length()));
    }

    /** Same as {@link #add(WireWriter)} for a writer that holds the byte {@code first} and then {@code rest}. */
    public Hash64 add(byte first, byte[] rest) {
        add(1L + rest.length);
        return add(fnv1a((OFFSET_BASIS ^ (first & 0xFF)) * PRIME, rest, rest.length));
    }

    /** The hash of everything added so far, which depends on the order. */
    public long value() {
        return hash;
    }
}
