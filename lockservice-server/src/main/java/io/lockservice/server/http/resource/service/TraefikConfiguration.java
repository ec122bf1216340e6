package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.http.resource.Replies;
import io.lockservice.server.registry.DnsLabel;
import io.lockservice.server.registry.Registered;
import io.lockservice.text.HostAddress;
import io.lockservice.text.HostPort;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Writes services as the configuration that Traefik's HTTP provider reads. Instances cannot add rules to it, so no service can take the
 * requests of another.
 *
 * @param domain each service gets a router for its host name in this domain; null for no routers
 */
record TraefikConfiguration(@Nullable String domain) {
    private static final int FRAME_BYTES = 100;

    TraefikConfiguration {
        String wrong = domain == null ? null : HostAddress.problem(domain);
        if (wrong != null) {
            throw Replies.badField("domain", "domain: " + wrong);
        }
    }

    /** At least the bytes of a service without servers, and of its router. */
    int frameBytes(Name service) {
        return FRAME_BYTES + 4 * DnsLabel.exact(service.leaf()).length() + (domain == null ? 0 : domain.length());
    }

    /** Writes a reply from the JSON of {@link #servers}. Traefik refuses an empty object or list, so those are left out. */
    void write(JsonGenerator json, Map<Name, List<String>> services) {
        Map<String, List<String>> byLabel = new TreeMap<>();
        services.forEach((name, servers) -> byLabel.put(DnsLabel.exact(name.leaf()), servers));
        json.writeStartObject();
        if (!byLabel.isEmpty()) {
            json.writeObjectPropertyStart("http");
            routers(json, byLabel.keySet());
            json.writeObjectPropertyStart("services");
            for (Map.Entry<String, List<String>> each : byLabel.entrySet()) {
                json.writeObjectPropertyStart(each.getKey());
                loadBalancer(json, each.getValue());
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private void routers(JsonGenerator json, Iterable<String> labels) {
        if (domain == null) {
            return;
        }
        json.writeObjectPropertyStart("routers");
        for (String label : labels) {
            json.writeObjectPropertyStart(label);
            json.writeStringProperty("rule", "Host(`" + label + "." + domain + "`)");
            json.writeStringProperty("service", label);
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void loadBalancer(JsonGenerator json, List<String> servers) {
        json.writeObjectPropertyStart("loadBalancer");
        json.writeBooleanProperty("passHostHeader", true);
        if (!servers.isEmpty()) {
            json.writeArrayPropertyStart("servers");
            for (String server : servers) {
                json.writeRawValue(server);
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    /** The fields of each server. Weights appear only where they differ, because older versions of Traefik refuse the field. */
    static Stream<JsonText.Writing> servers(List<Registered> instances) {
        boolean isWeighted = instances.stream()
                        .map(each -> each.instance().weight())
                        .distinct()
                        .count()
                > 1;
        return instances.stream().map(Registered::instance).map(instance -> json -> {
            boolean isTls = Boolean.parseBoolean(instance.metadata().get("secure"));
            json.writeStringProperty("url", HostPort.url(isTls, instance.address(), instance.port()));
            if (isWeighted) {
                json.writeNumberProperty("weight", instance.weight());
            }
        });
    }
}
