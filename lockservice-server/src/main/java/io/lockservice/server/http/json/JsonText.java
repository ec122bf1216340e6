package io.lockservice.server.http.json;

import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes JSON with Jackson's generator, without reflection. Fields keep the order in which they are written. */
public final class JsonText {
    private static final JsonFactory FACTORY =
            JsonFactory.builderWithJackson2Defaults().build();

    private JsonText() {}

    /** Writes one JSON value, or the fields of an object. */
    @FunctionalInterface
    public interface Writing {
        /** Writes to {@code json}. */
        void to(JsonGenerator json);
    }

    /** A JSON object with the fields that {@code fields} writes. */
    public static Buffer object(Writing fields) {
        return value(json -> {
            json.writeStartObject();
            fields.to(json);
            json.writeEndObject();
        });
    }

    /** The JSON value that {@code value} writes, in a new buffer. */
    public static Buffer value(Writing value) {
        Written written = new Written();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), written, JsonEncoding.UTF8)) {
            value.to(json);
        }
        return written.text();
    }

    /**
     * Collects the output of the generator, which arrives in chunks of up to 8,000 bytes. A buffer that doubled for them would need several
     * contiguous pieces of megabytes, which a small heap may not have.
     */
    private static final class Written extends OutputStream {
        /** Longer text stays in its chunks. G1 needs adjacent free regions for a larger array, and a full heap may have none. */
        private static final int MAX_CONTIGUOUS_BYTES = 1_000_000;

        private @Nullable Buffer first;
        private final List<byte[]> later = new ArrayList<>(0);
        private int length;

        @Override
        public void write(int each) {
            write(new byte[] {(byte) each}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) {
            if (first == null) {
                first = Buffer.buffer(count).appendBytes(bytes, from, count);
            } else {
                later.add(Arrays.copyOfRange(bytes, from, from + count));
            }
            length += count;
        }

        Buffer text() {
            if (first == null) {
                return Buffer.buffer(0);
            } else if (later.isEmpty()) {
                return first;
            }
            if (length > MAX_CONTIGUOUS_BYTES) {
                later.add(0, first.getBytes());
                return BufferInternal.buffer(Unpooled.wrappedBuffer(later.toArray(byte[][]::new)));
            }
            Buffer whole = Buffer.buffer(length).appendBuffer(first);
            later.forEach(whole::appendBytes);
            return whole;
        }
    }

    /** Writes a number, or {@code null} if it is negative, which means unknown. */
    public static void known(JsonGenerator json, String field, long value) {
        if (value < 0) {
            json.writeNullProperty(field);
        } else {
            json.writeNumberProperty(field, value);
        }
    }

    /** Writes milliseconds since 1970 as a time of RFC 3339, or {@code null} for 0, which means unknown. */
    public static void time(JsonGenerator json, String field, long ms) {
        json.writeStringProperty(field, ms == 0 ? null : Rfc3339.format(ms));
    }

    /** Writes an array with one object for each of {@code items}. */
    public static <T> void objects(JsonGenerator json, String field, Iterable<T> items, Each<T> each) {
        json.writeArrayPropertyStart(field);
        for (T item : items) {
            json.writeStartObject();
            each.fields(json, item);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    /** Writes an object whose values are strings. */
    public static void texts(JsonGenerator json, String field, Map<String, String> texts) {
        json.writeObjectPropertyStart(field);
        for (Map.Entry<String, String> each : texts.entrySet()) {
            json.writeStringProperty(each.getKey(), each.getValue());
        }
        json.writeEndObject();
    }

    /** Writes an array of strings, or {@code null}. */
    public static void texts(JsonGenerator json, String field, @Nullable Iterable<String> texts) {
        if (texts == null) {
            json.writeNullProperty(field);
            return;
        }
        json.writeArrayPropertyStart(field);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }

    /** Writes the fields of one item. */
    @FunctionalInterface
    public interface Each<T> {
        /** Writes the fields of {@code item}. */
        void fields(JsonGenerator json, T item);
    }
}
