package io.lockservice.client.transport.channel;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;

/**
 * The binary form of a chunk of a body, which may follow the first message of a request or response. It consists of the
 * ID of the request in eight bytes, one byte that is 1 if more chunks follow and 0 otherwise, and the content.
 */
final class BinaryChunk {
    static final int HEAD_BYTES = Long.BYTES + 1;
    static final int MAX_CONTENT_BYTES = ClientChannel.MAX_MESSAGE_BYTES - HEAD_BYTES;

    private BinaryChunk() {}

    /** Returns the message with the bytes of {@code body} between {@code from} and {@code to}. */
    static Buffer write(long id, Buffer body, int from, int to) {
        return Buffer.buffer(HEAD_BYTES + to - from)
                .appendLong(id)
                .appendByte((byte) (to < body.length() ? 1 : 0))
                .appendBuffer(body, from, to - from);
    }

    /** Returns the part of a response in this message. Its body shares the memory of the message. */
    static Incoming.Reply read(Buffer message) throws ProtocolException {
        if (message.length() < HEAD_BYTES || message.getUnsignedByte(Long.BYTES) > 1) {
            throw new ProtocolException("an invalid binary message");
        }
        return new Incoming.Reply(
                message.getLong(0),
                0,
                MultiMap.caseInsensitiveMultiMap(),
                message.slice(HEAD_BYTES, message.length()),
                null,
                message.getByte(Long.BYTES) == 1);
    }
}
