package io.lockservice.server.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Writes one JSON object after another with the same generator and buffer, so that it allocates nothing. Not thread-safe. */
public final class JsonBuffer {
    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder().rootValueSeparator((String) null).build();
    private static final int FIRST_BYTES = 4 << 10;

    /** A rare long reply must not take memory for ever. */
    private static final int MAX_KEPT_BYTES = 1 << 20;

    private final ByteBuf bytes = Unpooled.buffer(FIRST_BYTES);
    private final Buffer text = BufferInternal.buffer(bytes);

    /** Null while an object is written. If that fails, the generator is somewhere within the object, and is not used again. */
    private @Nullable JsonGenerator idle;

    /** A JSON object with the fields that {@code fields} writes. The result is valid until the next call. */
    public Buffer object(JsonText.Writing fields) {
        bytes.clear();
        if (bytes.capacity() > MAX_KEPT_BYTES) {
            bytes.capacity(FIRST_BYTES);
        }
        try {
            JsonGenerator json =
                    idle == null ? FACTORY.createGenerator((OutputStream) new ByteBufOutputStream(bytes)) : idle;
            idle = null;
            json.writeStartObject();
            fields.to(json);
            json.writeEndObject();
            json.flush();
            idle = json.getOutputContext().inRoot() ? json : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text;
    }
}
