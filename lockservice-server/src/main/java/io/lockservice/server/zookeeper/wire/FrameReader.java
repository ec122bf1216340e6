package io.lockservice.server.zookeeper.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a frame, which are big-endian. Throws {@link Disconnect} if the frame is too short for them. */
public final class FrameReader {
    private final ByteBuffer bytes;

    public FrameReader(byte[] frame) {
        bytes = ByteBuffer.wrap(frame);
    }

    private ByteBuffer with(int length) {
        if (length < 0 || length > bytes.remaining()) {
            throw new Disconnect(Reason.MALFORMED, "a request ends within a field");
        }
        return bytes;
    }

    public boolean hasMore() {
        return bytes.hasRemaining();
    }

    public int int32() {
        return with(Integer.BYTES).getInt();
    }

    public long int64() {
        return with(Long.BYTES).getLong();
    }

    public boolean bool() {
        return with(1).get() != 0;
    }

    /** Null and empty are different values. */
    public byte @Nullable [] bytes() {
        int length = int32();
        if (length == -1) {
            return null;
        }
        ByteBuffer from = with(length);
        byte[] value = new byte[length];
        from.get(value);
        return value;
    }

    /** Some clients send an empty text as null. */
    public String text() {
        byte[] value = bytes();
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }

    /** A list that is null counts as empty. */
    public <T> List<T> list(Function<FrameReader, T> element) {
        List<T> all = new ArrayList<>();
        for (int left = int32(); left > 0; left--) {
            all.add(element.apply(this));
        }
        return all;
    }
}
