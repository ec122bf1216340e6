package io.lockservice.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link WireWriter} wrote. Every read throws {@link WireException} if there are not enough bytes, so
 * damaged input cannot make it allocate more than the size of the input. Not thread-safe.
 */
public final class WireReader {
    private final byte[] buffer;
    private final int end;
    private int position;

    /** A reader over all of {@code buffer}, which must not change while it is read. */
    public WireReader(byte[] buffer) {
        this(buffer, 0, buffer.length);
    }

    /** A reader over {@code length} bytes from {@code offset}. */
    public WireReader(byte[] buffer, int offset, int length) {
        this.buffer = buffer;
        this.position = offset;
        this.end = offset + length;
    }

    /** The number of bytes not read yet. */
    public int remaining() {
        return end - position;
    }

    /** Throws unless everything was read. Further bytes mean damage or a newer format. */
    public void expectEnd() {
        if (position != end) {
            throw new WireException(remaining() + " bytes too many");
        }
    }

    /** One byte, 0 to 255. */
    public int tag() {
        need(1);
        return buffer[position++] & 0xFF;
    }

    /** One byte, which must be 0 or 1. */
    public boolean bool() {
        int value = tag();
        if (value > 1) {
            throw new WireException("not a boolean: " + value);
        }
        return value == 1;
    }

    /** See {@link WireWriter#number}. */
    public long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = tag();
            value |= (long) (next & 0x7F) << shift;
            if ((next & 0x80) == 0) {
                return value;
            }
        }
        throw new WireException("a number of more than 10 bytes");
    }

    /** The mark of the next number, or 0 if it has none. Does not advance. See {@link WireWriter#marked}. */
    public int mark() {
        int last = position + 9;
        for (int at = position; at < last; at++) {
            if (at >= end || (buffer[at] & 0x80) == 0) {
                return 0;
            }
        }
        return last < end ? (buffer[last] & 0x7F) >> 1 : 0;
    }

    /** A number from 0 to {@link Integer#MAX_VALUE}. */
    public int smallNumber() {
        long value = number();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw new WireException("number out of range: " + value);
        }
        return (int) value;
    }

    /**
     * The number of elements that follow. Each takes at least one byte, so the count cannot exceed the remaining bytes.
     */
    public int count() {
        int value = smallNumber();
        if (value > remaining()) {
            throw new WireException("count " + value + " with " + remaining() + " bytes left");
        }
        return value;
    }

    /** See {@link WireWriter#fixed64}. */
    public long fixed64() {
        need(8);
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = (value << 8) | (buffer[position++] & 0xFF);
        }
        return value;
    }

    /** A length, then that many bytes. */
    public byte[] bytes() {
        int length = count();
        byte[] value = Arrays.copyOfRange(buffer, position, position + length);
        position += length;
        return value;
    }

    /** Returns a reader of what {@link #bytes} would return, without copying it. */
    public WireReader nested() {
        int length = count();
        position += length;
        return new WireReader(buffer, position - length, length);
    }

    /** A length in bytes, then UTF-8. */
    public String text() {
        int length = count();
        if (length == 0) {
            return "";
        }
        String value = new String(buffer, position, length, StandardCharsets.UTF_8);
        position += length;
        return value;
    }

    /** See {@link WireWriter#optionalText}. */
    public @Nullable String optionalText() {
        return bool() ? text() : null;
    }

    private void need(int bytes) {
        if (remaining() < bytes) {
            throw new WireException("cut short: " + bytes + " bytes needed, " + remaining() + " left");
        }
    }
}
