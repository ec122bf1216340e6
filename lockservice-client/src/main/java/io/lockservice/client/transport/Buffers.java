package io.lockservice.client.transport;

import io.vertx.core.buffer.Buffer;

/**
 * Stays for programs that were written against an earlier release.
 *
 * @deprecated use {@link Buffer#getBytes()}
 *
 * @hidden
 */
@Deprecated
public final class Buffers {
    private Buffers() {}

    public static byte[] toRead(Buffer buffer) {
        return buffer.getBytes();
    }
}
