package io.lockservice.client.transport;

import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/** Lets a parser read a buffer in place. For the transports of this client, not for programs. */
public final class Buffers {
    private Buffers() {}

    /** The bytes of {@code buffer}, only to be read: its own array if it fills that exactly, else a copy. */
    public static byte[] toRead(Buffer buffer) {
        if (buffer instanceof BufferInternal internal) {
            ByteBuf bytes = internal.getByteBuf();
            if (bytes.hasArray() && bytes.array().length == buffer.length()) {
                return bytes.array();
            }
        }
        return buffer.getBytes();
    }
}
