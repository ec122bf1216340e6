package io.lockservice.server.http.resource.service;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes services as the configuration that Traefik's HTTP provider reads. Instances cannot add rules to it, so no service can take the
 * requests of another.
 *
 * @param domain each service gets a router for its host name in this domain; null for no routers
 */
record TraefikConfiguration(@Nullable String domain) {
    TraefikConfiguration {
        String wrong = domain == null ? null : HostAddress.problem(domain);
        if (wrong != null) {
            throw Replies.badField("domain", "domain: " + wrong);
        }
    }

    /** Traefik refuses a configuration with an empty object or list, so those are left out. */
    void write(JsonGenerator json, Map<String, List<Registered>> services) throws IOException {
        Map<String, List<Registered>> byLabel = new TreeMap<>();
        services.forEach((name, instances) -> {
            String label = DnsLabel.exact(name);
            if (label.equals(name) || !services.containsKey(label)) {
                byLabel.put(label, instances);
            }
        });
        json.writeStartObject();
        if (!byLabel.isEmpty()) {
            json.writeObjectFieldStart("http");
            routers(json, byLabel.keySet());
            json.writeObjectFieldStart("services");
            for (Map.Entry<String, List<Registered>> each : byLabel.entrySet()) {
                json.writeObjectFieldStart(each.getKey());
                loadBalancer(json, each.getValue());
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private void routers(JsonGenerator json, Iterable<String> labels) throws IOException {
        if (domain == null) {
            return;
        }
        json.writeObjectFieldStart("routers");
        for (String label : labels) {
            json.writeObjectFieldStart(label);
            json.writeStringField("rule", "Host(`" + label + "." + domain + "`)");
            json.writeStringField("service", label);
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    /** Weights appear only where they differ, because older versions of Traefik refuse the field. */
    private static void loadBalancer(JsonGenerator json, List<Registered> instances) throws IOException {
        boolean isWeighted = instances.stream()
                        .map(each -> each.instance().weight())
                        .distinct()
                        .count()
                > 1;
        json.writeObjectFieldStart("loadBalancer");
        json.writeBooleanField("passHostHeader", true);
        if (!instances.isEmpty()) {
            JsonText.objects(json, "servers", instances, (server, each) -> {
                ServiceInstance instance = each.instance();
                boolean isTls = Boolean.parseBoolean(instance.metadata().get("secure"));
                server.writeStringField("url", HostPort.url(isTls, instance.address(), instance.port()));
                if (isWeighted) {
                    server.writeNumberField("weight", instance.weight());
                }
            });
        }
        json.writeEndObject();
    }
}
