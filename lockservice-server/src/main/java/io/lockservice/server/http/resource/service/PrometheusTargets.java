package io.lockservice.server.http.resource.service;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.text.HostPort;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Writes instances as the target groups of Prometheus's {@code http_sd_configs}. */
final class PrometheusTargets {
    private static final String PREFIX = "__meta_lockservice_";
    private static final Pattern NOT_IN_LABELS = Pattern.compile("[^A-Za-z0-9_]");

    private PrometheusTargets() {}

    static void write(JsonGenerator json, Map<String, List<Registered>> services) throws IOException {
        json.writeStartArray();
        for (Map.Entry<String, List<Registered>> service : services.entrySet()) {
            for (Registered each : service.getValue()) {
                ServiceInstance instance = each.instance();
                json.writeStartObject();
                JsonText.texts(json, "targets", List.of(HostPort.of(instance.address(), instance.port())));
                JsonText.texts(json, "labels", labels(service.getKey(), each));
                json.writeEndObject();
            }
        }
        json.writeEndArray();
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
        labels.put(PREFIX + "tags", "," + String.join(",", instance.tags()) + ",");
        instance.metadata()
                .forEach((key, value) -> labels.putIfAbsent(
                        PREFIX + "metadata_" + NOT_IN_LABELS.matcher(key).replaceAll("_"), value));
        return labels;
    }
}
