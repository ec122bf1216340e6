package io.lockservice.log;

import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The value of one slot of the log: a no-op that fills a gap, a batch of commands (opaque to this package), or the
 * configuration that applies from the next slot on. Values are equal if their bytes are.
 */
public final class Value {
    /** Has no effect. A new leader fills gaps in the log with it. */
    public static final Value NO_OP = new Value(new byte[] {0});

    private static final int BATCH = 1;
    private static final int RECONFIGURE = 2;

    private final byte[] bytes;

    private Value(byte[] bytes) {
        this.bytes = bytes;
    }

    /** A batch of encoded commands, in the order in which they are applied. */
    public static Value batch(List<byte[]> commands) {
        int size = 1 + WireWriter.numberLength(commands.size());
        for (byte[] command : commands) {
            size += WireWriter.numberLength(command.length) + command.length;
        }
        WireWriter out = new WireWriter(size);
        out.tag(BATCH).number(commands.size());
        commands.forEach(out::bytes);
        return new Value(out.finish());
    }

    /** Changes the configuration of the cell to {@code configuration}, from the next slot on. */
    public static Value reconfigure(Configuration configuration) {
        WireWriter out = new WireWriter().tag(RECONFIGURE);
        ConfigurationCodec.write(out, configuration);
        return new Value(out.toBytes());
    }

    /** A value from its encoded form. The array is not copied. */
    public static Value ofBytes(byte[] bytes) {
        return new Value(bytes);
    }

    /** The encoded form. Callers must not change the array. */
    public byte[] bytes() {
        return bytes;
    }

    /** Size of the encoded form in bytes. */
    public int length() {
        return bytes.length;
    }

    /** The configuration from the next slot on, or null if this value does not change it. */
    public @Nullable Configuration configuration() {
        if (bytes.length == 0 || bytes[0] != RECONFIGURE) {
            return null;
        }
        WireReader in = new WireReader(bytes);
        in.tag();
        Configuration configuration = ConfigurationCodec.read(in);
        in.expectEnd();
        return configuration;
    }

    public int commandCount() {
        WireReader in = new WireReader(bytes);
        return in.tag() == BATCH ? in.count() : 0;
    }

    /** The commands of this value, or an empty list if it is not a batch. */
    public List<byte[]> commands() {
        return commands(WireReader::bytes);
    }

    /** A reader for each of the {@link #commands}. This does not copy the commands. */
    public List<WireReader> commandReaders() {
        return commands(WireReader::nested);
    }

    private <T> List<T> commands(Function<WireReader, T> next) {
        WireReader in = new WireReader(bytes);
        if (in.tag() != BATCH) {
            return List.of();
        }
        int count = in.count();
        List<T> commands = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            commands.add(next.apply(in));
        }
        in.expectEnd();
        return Collections.unmodifiableList(commands);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Value value && Arrays.equals(bytes, value.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "Value[" + bytes.length + " bytes, " + Integer.toHexString(hashCode()) + "]";
    }
}
