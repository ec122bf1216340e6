package io.lockservice.server.zookeeper.wire;

import io.lockservice.check.Check;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Writes a frame: its length, and then big-endian fields. */
public final class FrameWriter {
    private static final int REVISION_AT = 8;

    /** A longer frame goes out in pieces of about this length. */
    private static final int PIECE_BYTES = 256 << 10;

    private final Buffer bytes = Buffer.buffer(128).appendInt(0);

    /** The lists that only {@link #nextPiece} encodes, and their length. */
    private final Deque<Deferred> deferred = new ArrayDeque<>(0);

    private long deferredBytes;

    /** How many of the {@link #bytes} were in pieces. */
    private int taken;

    /** Texts that belong before the index {@code at} of the {@link #bytes}. */
    private record Deferred(int at, Iterator<String> values) {}

    /** A reply whose revision {@link #at} sets. */
    public static FrameWriter reply(int xid, ErrorCode code) {
        return new FrameWriter().int32(xid).int64(0).int32(code.number());
    }

    /** Sets the revision of a {@link #reply}. A client restores its watches from the highest that it has seen. */
    public FrameWriter at(long revision) {
        bytes.setLong(REVISION_AT, revision);
        return this;
    }

    public FrameWriter int32(int value) {
        bytes.appendInt(value);
        return this;
    }

    public FrameWriter int64(long value) {
        bytes.appendLong(value);
        return this;
    }

    public FrameWriter bool(boolean value) {
        bytes.appendByte((byte) (value ? 1 : 0));
        return this;
    }

    public FrameWriter bytes(byte @Nullable [] value) {
        if (value == null) {
            return int32(-1);
        }
        bytes.appendInt(value.length).appendBytes(value);
        return this;
    }

    public FrameWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** A list of {@code count} texts, which take exactly {@code length} bytes with their lengths. A long one is encoded later. */
    public FrameWriter texts(int count, long length, Iterator<String> values) {
        int32(count);
        if (length() + length <= PIECE_BYTES) {
            values.forEachRemaining(this::text);
        } else {
            deferred.add(new Deferred(bytes.length(), values));
            deferredBytes += length;
        }
        return this;
    }

    /** The header of one result of a multi. */
    public FrameWriter part(int op) {
        return int32(op).bool(false).int32(0);
    }

    public FrameWriter failedPart(ErrorCode code) {
        return int32(OpCode.ERROR).bool(false).int32(code.number()).int32(code.number());
    }

    public FrameWriter lastPart() {
        return int32(OpCode.ERROR).bool(true).int32(-1);
    }

    /** The length of the frame so far. */
    public long length() {
        return bytes.length() + deferredBytes;
    }

    /** Whether to take the frame by {@link #nextPiece}. */
    public boolean isLong() {
        return length() > PIECE_BYTES;
    }

    /** The whole frame. It must not have a long list. */
    public Buffer toBuffer() {
        Check.that(deferred.isEmpty(), "a frame with a long list goes out in pieces");
        return bytes.setInt(0, bytes.length() - Integer.BYTES);
    }

    /** The next part of the finished frame, or null after the last. */
    public @Nullable Buffer nextPiece() {
        bytes.setInt(0, Math.toIntExact(length() - Integer.BYTES));
        Buffer piece = Buffer.buffer();
        while (piece.length() < PIECE_BYTES && (taken < bytes.length() || !deferred.isEmpty())) {
            Deferred list = deferred.peek();
            if (list == null || taken < list.at()) {
                int count = Math.min(PIECE_BYTES - piece.length(), (list == null ? bytes.length() : list.at()) - taken);
                piece.appendBuffer(bytes, taken, count);
                taken += count;
            } else if (list.values().hasNext()) {
                byte[] text = list.values().next().getBytes(StandardCharsets.UTF_8);
                piece.appendInt(text.length).appendBytes(text);
            } else {
                deferred.remove();
            }
        }
        return piece.length() == 0 ? null : piece;
    }
}
