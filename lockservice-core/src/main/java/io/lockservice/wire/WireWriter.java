package io.lockservice.wire;

import io.lockservice.text.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A growing buffer of explicitly encoded fields, to be read with {@link WireReader}. Code that encodes often keeps its writer
 * and calls {@link #clear}, so that the buffer does not have to grow again. Not thread-safe.
 */
public final class WireWriter {
    /** Extra space after a long field, so that a few short fields after it do not double the buffer. */
    private static final int SPARE_BYTES = 64;

    /** No budget counts the buffers of writers, so one large file must not enlarge them for good. */
    private static final int MAX_KEPT_BYTES = 2 << 20;

    private final boolean measures;
    private byte[] buffer;
    private int length;

    /** Bytes that a measuring writer has counted and discarded. */
    private int passed;

    /** An empty writer that holds exactly {@code initialBytes} before it has to grow. */
    public WireWriter(int initialBytes) {
        this(initialBytes, false);
    }

    private WireWriter(int initialBytes, boolean measures) {
        this.measures = measures;
        buffer = new byte[initialBytes];
    }

    /** A writer that only measures the {@link #length} of what is written. */
    public static WireWriter measuring() {
        return new WireWriter(16, true);
    }

    /** An empty writer with enough space for a typical message. */
    public WireWriter() {
        this(128);
    }

    /** The number of bytes written so far. */
    public int length() {
        return passed + length;
    }

    /** A copy of what was written. */
    public byte[] toBytes() {
        return Arrays.copyOf(buffer, length);
    }

    /** A copy of what was written from the index {@code from}. */
    public byte[] bytesFrom(int from) {
        return Arrays.copyOfRange(buffer, from, length);
    }

    /** What was written, without a copy if it fills the buffer exactly. Do not use the writer afterwards. */
    public byte[] finish() {
        return length == buffer.length ? buffer : toBytes();
    }

    /** The buffer, which begins with what was written. */
    byte[] buffer() {
        return buffer;
    }

    /** Appends what was written to {@code out}, which must have enough space. */
    public void copyTo(ByteBuffer out) {
        out.put(buffer, 0, length);
    }

    /** Empties the writer and keeps its buffer for the next use, unless that is large. */
    public void clear() {
        passed = 0;
        length = 0;
        if (buffer.length > MAX_KEPT_BYTES) {
            buffer = new byte[SPARE_BYTES];
        }
    }

    /** One byte, such as a type tag or a version. */
    public WireWriter tag(int value) {
        ensure(1);
        buffer[length++] = (byte) value;
        return this;
    }

    /** One byte, 1 or 0. */
    public WireWriter bool(boolean value) {
        return tag(value ? 1 : 0);
    }

    /** A variable-length number (LEB128) of 1 to 10 bytes. Meant for small numbers; a negative one takes 10 bytes. */
    public WireWriter number(long value) {
        ensure(numberLength(value));
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            buffer[length++] = (byte) ((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        buffer[length++] = (byte) rest;
        return this;
    }

    /** How many bytes {@link #number} writes for {@code value}. */
    public static int numberLength(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    /**
     * A number in its longest form, 10 bytes. {@link WireReader#number} reads it like any other number. The last byte
     * has six spare bits that hold {@code mark}, and readers that do not know about it ignore them.
     *
     * @param mark 1 to 63; {@link WireReader#mark} returns it
     */
    public WireWriter marked(long value, int mark) {
        ensure(10);
        for (int shift = 0; shift < 63; shift += 7) {
            buffer[length++] = (byte) ((value >>> shift) | 0x80);
        }
        buffer[length++] = (byte) ((value >>> 63) | (mark << 1));
        return this;
    }

    /** Eight bytes, most significant first. Used for hashes. */
    public WireWriter fixed64(long value) {
        ensure(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            buffer[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /** A length, then the bytes. */
    public WireWriter bytes(byte[] value) {
        number(value.length);
        return raw(value);
    }

    /** Only the bytes; the reader must know their number. */
    public WireWriter raw(byte[] value) {
        return raw(value, value.length);
    }

    /** Same as {@link #raw(byte[])} for the bytes that {@code written} holds. */
    public WireWriter raw(WireWriter written) {
        return raw(written.buffer, written.length);
    }

    private WireWriter raw(byte[] value, int count) {
        if (measures) {
            passed += count;
            return this;
        }
        ensure(count);
        System.arraycopy(value, 0, buffer, length, count);
        length += count;
        return this;
    }

    /** A length in bytes, then UTF-8. ASCII text needs no temporary array. */
    public WireWriter text(String value) {
        int chars = value.length();
        if (measures) {
            int bytes = Utf8.length(value);
            passed += numberLength(bytes) + bytes;
            return this;
        }
        int start = length;
        number(chars).ensure(chars);
        byte[] target = buffer;
        int offset = length;
        for (int i = 0; i < chars; i++) {
            char next = value.charAt(i);
            if (next >= Utf8.FIRST_NON_ASCII) {
                length = start;
                return bytes(value.getBytes(StandardCharsets.UTF_8));
            }
            target[offset + i] = (byte) next;
        }
        length += chars;
        return this;
    }

    /** One byte that is 1 if there is a text, then the text. */
    public WireWriter optionalText(@Nullable String value) {
        bool(value != null);
        return value == null ? this : text(value);
    }

    /** Makes room for {@code more} bytes in one step. */
    public void ensure(int more) {
        if (length + more <= buffer.length) {
            return;
        }
        if (measures) {
            passed += length;
            length = 0;
        } else {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, length + more + SPARE_BYTES));
        }
    }
}
