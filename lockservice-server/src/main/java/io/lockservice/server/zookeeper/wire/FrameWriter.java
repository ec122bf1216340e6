package io.lockservice.server.zookeeper.wire;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Writes a frame: its length, and then big-endian fields. */
public final class FrameWriter {
    private static final int REVISION_AT = 8;

    private final Buffer bytes = Buffer.buffer(128).appendInt(0);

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

    public FrameWriter texts(Collection<String> values) {
        int32(values.size());
        values.forEach(this::text);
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

    public Buffer toBuffer() {
        return bytes.setInt(0, bytes.length() - Integer.BYTES);
    }
}
