package io.lockservice.server.registry;

import io.lockservice.api.Content;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/**
 * The address and other properties that an instance of a service registers: the content of its file
 * {@code /ls/<cell>/services/<service>/<id>}.
 *
 * @param address an IP address or a host name
 * @param port 1 to 65,535
 * @param tags in the order of the registration
 * @param metadata any keys and values, in the order of the registration
 * @param weight its share of the load relative to other instances, 1 to 65,535
 * @param health what its program reports
 * @param check how the cell checks it, or null if the cell does not
 */
public record ServiceInstance(
        String address,
        int port,
        List<String> tags,
        Map<String, String> metadata,
        int weight,
        Health health,
        @Nullable HealthCheck check) {
    /** The largest port, and the largest weight. */
    public static final int MAX_UNSIGNED_SHORT = 65_535;

    /** The maximum length of a tag. */
    public static final int MAX_TAG_CHARS = 64;

    public ServiceInstance {
        tags = List.copyOf(tags);
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
    }

    /** An instance that is up and has no check. */
    public ServiceInstance(String address, int port, List<String> tags, Map<String, String> metadata, int weight) {
        this(address, port, tags, metadata, weight, Health.UP, null);
    }

    /** Returns a copy with other tags. */
    ServiceInstance withTags(List<String> others) {
        return new ServiceInstance(address, port, others, metadata, weight, health, check);
    }

    /**
     * The content of the instance's file. Equal instances have equal bytes. The status comes last, so that the leader can tell a write
     * that changes nothing else, which no limit refuses.
     *
     * @param sinceMs when the status began, or 0 if it begins with this write
     */
    public Content toContent(long sinceMs) {
        return FileJson.write(json -> {
            writeFields(json);
            if (!health.equals(Health.UP) || sinceMs > 0) {
                health.writeFields(json, sinceMs);
            }
        });
    }

    /** The content of a new file. */
    public Content toContent() {
        return toContent(0);
    }

    /** Where the check goes and what it asks for. Empty if there is no check. */
    String checkTarget() {
        return check == null
                ? ""
                : check.kind() + " " + address + " " + check.get(HealthCheck.Amount.PORT)
                        + (check.kind().isGrpc() ? " " : "") + check.path();
    }

    /** Writes the fields into the current object, except the status, which drains and checks can override. */
    void writeFields(JsonGenerator json) {
        json.writeStringProperty("address", address);
        json.writeNumberProperty("port", port);
        json.writeArrayPropertyStart("tags");
        for (String tag : tags) {
            json.writeString(tag);
        }
        json.writeEndArray();
        json.writeObjectPropertyStart("metadata");
        for (Map.Entry<String, String> each : metadata.entrySet()) {
            json.writeStringProperty(each.getKey(), each.getValue());
        }
        json.writeEndObject();
        json.writeNumberProperty("weight", weight);
        if (check != null) {
            check.writeField(json);
        }
    }

    /**
     * Reads the content of a file. Returns null if it is not a valid registration, because clients can write anything
     * there. Missing optional fields get their defaults.
     */
    public static @Nullable ServiceInstance of(Content content) {
        return of(FileJson.read(content));
    }

    static @Nullable ServiceInstance of(JsonNode json) {
        JsonNode address = json.path("address");
        int port = (int) FileJson.number(json.path("port"), 0);
        int weight = (int) FileJson.number(json.path("weight"), 1);
        if (!address.isString()
                || FileJson.text(address).isEmpty()
                || !isUnsignedShort(port)
                || !isUnsignedShort(weight)) {
            return null;
        }
        List<String> tags = new ArrayList<>();
        json.path("tags").forEach(tag -> tags.add(FileJson.text(tag)));
        Map<String, String> metadata = new LinkedHashMap<>();
        json.path("metadata").properties().forEach(each -> metadata.put(each.getKey(), FileJson.text(each.getValue())));
        return new ServiceInstance(
                FileJson.text(address),
                port,
                tags,
                metadata,
                weight,
                Health.of(json),
                HealthCheck.of(json.path("check"), port));
    }

    private static boolean isUnsignedShort(int value) {
        return value >= 1 && value <= MAX_UNSIGNED_SHORT;
    }
}
