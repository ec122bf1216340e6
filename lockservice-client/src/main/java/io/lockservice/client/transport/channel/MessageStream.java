package io.lockservice.client.transport.channel;

import io.vertx.core.buffer.Buffer;
import java.io.InputStream;

/**
 * Presents the messages of a channel as one stream, so that one JSON parser can read them all. The stream ends at the
 * end of the current message, so a parser cannot take the start of the next message for the rest of a truncated one.
 */
final class MessageStream extends InputStream {
    private Buffer message = Buffer.buffer(0);

    /** The offset in the stream at which the current message starts. */
    private long start;

    private int position;

    /** Continues the stream with {@code next}, and skips what has not been read of the previous message. */
    void next(Buffer next) {
        start += position;
        position = 0;
        message = next;
    }

    /** Returns how many bytes have been read from the stream. */
    long offset() {
        return start + position;
    }

    /** Returns a copy of the bytes between two offsets in the stream, which must lie in the current message. */
    Buffer copy(long from, long to) {
        int length = (int) (to - from);
        return Buffer.buffer(length).appendBuffer(message, (int) (from - start), length);
    }

    /** Returns whether the current message has only white space after this offset in the stream. */
    boolean isBlankAfter(long offset) {
        for (int i = (int) (offset - start); i < message.length(); i++) {
            if (" \t\r\n".indexOf(message.getByte(i)) < 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int read() {
        return position < message.length() ? message.getUnsignedByte(position++) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (position == message.length()) {
            return -1;
        }
        int count = Math.min(length, message.length() - position);
        message.getBytes(position, position + count, target, offset);
        position += count;
        return count;
    }
}
