package io.lockservice.server.registry;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.lockservice.api.Content;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads and writes the JSON objects in the files of the registry. */
final class FileJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    private FileJson() {}

    interface Fields {
        void writeTo(JsonGenerator json) throws IOException;
    }

    /** Content that is not JSON has no fields, because clients can write anything into these files. */
    static JsonNode read(Content content) {
        try {
            return JSON.readTree(content.bytes());
        } catch (IOException other) {
            return MissingNode.getInstance();
        }
    }

    static Content write(Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.getFactory().createGenerator(bytes)) {
            json.writeStartObject();
            fields.writeTo(json);
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Content(bytes.toByteArray());
    }
}
