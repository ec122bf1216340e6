package io.lockservice.server.http.request;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** A 64-bit hash that detects a different request under the same idempotency key. Not thread-safe; one at a time in a thread. */
public final class Fingerprint {
    /** Finding the algorithm takes longer than hashing a typical request. */
    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Fingerprint::sha256);

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final MessageDigest digest = SHA_256.get();
    private final byte[] length = new byte[Integer.BYTES];

    public Fingerprint() {
        digest.reset();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    public Fingerprint add(String text) {
        return add(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds the length first, so that different lists of parts never give the same bytes. */
    public Fingerprint add(byte[] bytes) {
        INT.set(length, 0, bytes.length);
        digest.update(length);
        digest.update(bytes);
        return this;
    }

    public long value() {
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
