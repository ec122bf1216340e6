package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.text.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

/** Writes instances as the target groups of Prometheus's {@code http_sd_configs}. */
final class PrometheusTargets {
    private static final String PREFIX = "__meta_lockservice_";
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^A-Za-z0-9_]");

    private PrometheusTargets() {}

    /** Writes a reply from the JSON of {@link #group}. */
    static void write(JsonGenerator json, Map<Name, List<String>> services) {
        json.writeStartArray();
        for (List<String> groups : services.values()) {
            for (String group : groups) {
                json.writeRawValue(group);
            }
        }
        json.writeEndArray();
    }

    /** The fields of the group of one instance. */
    static JsonText.Writing group(Name service, Registered each) {
        return json -> {
            JsonText.texts(
                    json,
                    "targets",
                    List.of(HostPort.of(
                            each.instance().address(), each.instance().port())));
            JsonText.texts(json, "labels", labels(service.leaf(), each));
        };
    }

    private static Map<String, String> labels(String service, Registered each) {
        ServiceInstance instance = each.instance();
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put(PREFIX + "service", service);
        labels.put(PREFIX + "instance", each.id());
        labels.put(PREFIX + "address", instance.address());
        labels.put(PREFIX + "port", Integer.toString(instance.port()));
        labels.put(PREFIX + "status", each.health().status().label());
        // The commas at both ends let one pattern find a tag at any position.
        labels.put(
                PREFIX + "tags",
                instance.tags().stream()
                        .map(tag -> tag.replace(",", "%2C"))
                        .collect(Collectors.joining(",", ",", ",")));
        instance.metadata()
                .forEach((key, value) -> labels.putIfAbsent(
                        PREFIX + "metadata_" + NOT_IN_LABELS.matcher(key).replaceAll("_"), value));
        return labels;
    }
}
