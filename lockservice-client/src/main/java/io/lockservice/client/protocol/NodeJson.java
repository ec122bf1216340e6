package io.lockservice.client.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses nodes from the JSON of the cell's HTTP API. */
public final class NodeJson {
    private static final int HEX = 16;

    private NodeJson() {}

    /** Parses a node's stat. Returns null if {@code json} does not contain one. */
    public static @Nullable Stat stat(JsonNode json) {
        String name = json.path("name").asText("");
        if (name.isEmpty() || !json.path("instance").isNumber()) {
            return null;
        }
        return new Stat(
                name,
                json.path("kind").asText().equals(NodeKind.DIRECTORY.label()) ? NodeKind.DIRECTORY : NodeKind.FILE,
                json.path("ephemeral").asBoolean(false),
                json.path("owner").asText(null),
                json.path("instance").asLong(),
                json.path("contentGeneration").asLong(),
                json.path("lockGeneration").asLong(),
                json.path("aclGeneration").asLong(),
                json.path("childGeneration").asLong(),
                checksum(json.path("checksum").asText("")),
                json.path("length").asInt(),
                json.path("childCount").asInt(),
                json.path("createdRevision").asLong(),
                json.path("modifiedRevision").asLong(),
                UtcTime.parse(json.path("createdAt").asText("")),
                UtcTime.parse(json.path("modifiedAt").asText("")),
                json.path("modifiedBy").asText(null),
                json.has("ledger") ? ledger(json.path("ledger")) : null);
    }

    private static Ledger ledger(JsonNode json) {
        Map<String, String> attributes = new TreeMap<>();
        json.path("attributes")
                .properties()
                .forEach(each -> attributes.put(each.getKey(), each.getValue().asText()));
        return new Ledger(
                json.path("contentRevision").asLong(),
                json.path("childRevision").asLong(),
                json.path("contentWrites").asLong(),
                json.path("attributeWrites").asLong(),
                json.path("childrenCreated").asLong(),
                json.path("untilEmpty").asBoolean(),
                Collections.unmodifiableMap(attributes));
    }

    /** Parses a file's content from {@code content} or {@code contentBase64}. Returns null if both are missing. */
    public static @Nullable Content content(JsonNode json) {
        if (json.path("content").isTextual()) {
            return new Content(json.path("content").asText().getBytes(StandardCharsets.UTF_8));
        }
        try {
            byte[] bytes = json.path("contentBase64").binaryValue();
            return bytes == null ? null : new Content(bytes);
        } catch (IOException notBase64) {
            return null;
        }
    }

    /** The version of a file's content, as in {@code lockctl put --if-match}. */
    public static String version(long instance, long contentGeneration) {
        return instance + "." + contentGeneration;
    }

    /** The same version as an entity tag, for the headers {@code If-Match} and {@code If-None-Match}. */
    public static String entityTag(long instance, long contentGeneration) {
        return "\"" + version(instance, contentGeneration) + "\"";
    }

    /** A checksum from its hexadecimal digits; 0 for any other text. */
    public static long checksum(String hex) {
        try {
            return hex.isEmpty() ? 0 : Long.parseUnsignedLong(hex, HEX);
        } catch (NumberFormatException notHex) {
            return 0;
        }
    }
}
