package io.lockservice.server.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.Stat;
import io.lockservice.text.Utf8;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The stats and contents of nodes as JSON. The methods that write add fields to the current object. */
public final class NodeJson {
    private static final int MAX_CONTENT_CHARS = 1 << 20;

    private NodeJson() {}

    /** The fields of a stat. */
    public static void stat(JsonGenerator json, Stat stat) throws IOException {
        json.writeStringField("name", stat.name());
        json.writeStringField("kind", stat.kind().label());
        json.writeBooleanField("ephemeral", stat.ephemeral());
        json.writeStringField("owner", stat.owner());
        json.writeNumberField("instance", stat.instance());
        json.writeNumberField("contentGeneration", stat.contentGeneration());
        json.writeNumberField("lockGeneration", stat.lockGeneration());
        json.writeNumberField("aclGeneration", stat.aclGeneration());
        json.writeNumberField("childGeneration", stat.childGeneration());
        json.writeStringField("checksum", HexFormat.of().toHexDigits(stat.checksum()));
        json.writeNumberField("length", stat.length());
        json.writeNumberField("childCount", stat.childCount());
        json.writeNumberField("createdRevision", stat.createdRevision());
        json.writeNumberField("modifiedRevision", stat.modifiedRevision());
        JsonText.time(json, "createdAt", stat.createdAt());
        JsonText.time(json, "modifiedAt", stat.modifiedAt());
        json.writeStringField("modifiedBy", stat.modifiedBy());
        if (stat.ledger() != null) {
            ledger(json, stat.ledger());
        }
    }

    private static void ledger(JsonGenerator json, Ledger ledger) throws IOException {
        json.writeObjectFieldStart("ledger");
        json.writeNumberField("contentRevision", ledger.contentRevision());
        json.writeNumberField("childRevision", ledger.childRevision());
        json.writeNumberField("contentWrites", ledger.contentWrites());
        json.writeNumberField("attributeWrites", ledger.attributeWrites());
        json.writeNumberField("childrenCreated", ledger.childrenCreated());
        json.writeBooleanField("untilEmpty", ledger.untilEmpty());
        JsonText.texts(json, "attributes", ledger.attributes());
        json.writeEndObject();
    }

    /** The field {@code stat}, an object. */
    public static void statField(JsonGenerator json, Stat stat) throws IOException {
        json.writeObjectFieldStart("stat");
        stat(json, stat);
        json.writeEndObject();
    }

    /** Reads {@code content} or {@code contentBase64}. Null if both are missing. */
    public static @Nullable Content content(JsonFields fields) {
        String text = fields.text("content", MAX_CONTENT_CHARS);
        byte[] bytes = fields.base64("contentBase64", MAX_CONTENT_CHARS);
        if (text != null && bytes != null) {
            throw fields.refusal("content", "give either content or contentBase64");
        }
        if (text != null) {
            return new Content(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes == null ? null : new Content(bytes);
    }

    /** Writes {@code content} if the bytes are UTF-8, otherwise {@code contentBase64}. Writes nothing for null. */
    public static void content(JsonGenerator json, @Nullable Content content) throws IOException {
        if (content == null) {
            return;
        }
        byte[] bytes = content.bytes();
        if (Utf8.isValid(bytes)) {
            json.writeFieldName("content");
            json.writeUTF8String(bytes, 0, bytes.length);
        } else {
            json.writeBinaryField("contentBase64", bytes);
        }
    }
}
