package io.lockservice.server.http.channel;

import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.server.http.request.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;

/** The binary message that continues a body: the request's id in eight bytes, one byte that is 1 if more chunks follow, and the chunk. */
final class BinaryChunk {
    private static final int HEAD_BYTES = Long.BYTES + 1;

    /** The longest chunk that fits into a message. */
    static final int MAX_BYTES = ChannelSettings.MAX_MESSAGE_BYTES - HEAD_BYTES;

    private BinaryChunk() {}

    /** Returns the message with the bytes of {@code body} between {@code from} and {@code to}. */
    static byte[] write(long id, Buffer body, int from, int to) {
        byte[] message = new byte[HEAD_BYTES + to - from];
        ByteBuffer.wrap(message).putLong(id).put((byte) (to < body.length() ? 1 : 0));
        body.getBytes(from, to, message, HEAD_BYTES);
        return message;
    }

    /** Returns whether a message of the replica is binary. A text message begins with a brace, and an id with a zero byte. */
    static boolean is(byte[] message) {
        return message[0] == 0;
    }

    /** Parses a message. Throws a bad request if it is invalid. */
    static Message.Part read(ByteBuf message) {
        if (message.readableBytes() >= HEAD_BYTES) {
            long id = message.readLong();
            byte more = message.readByte();
            if (id >= 1 && id <= Message.MAX_ID && (more == 0 || more == 1)) {
                return new Message.Part(id, null, null, new Headers(), ByteBufUtil.getBytes(message), more == 1, null);
            }
        }
        throw new ProblemException(
                ProblemCode.BAD_REQUEST,
                "a binary message continues a body, and begins with an id in 8 bytes and a byte that is 0 or 1; send other messages as text");
    }
}
