package io.lockservice.client.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.process.Programs;
import io.lockservice.process.Release;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart accepts and uses the values of each released chart. */
@Tag("long")
class ReleasedChartTest {
    private static final String DIRECTORY = "config/packages/chart";
    private static final Path CURRENT = Path.of("../..", DIRECTORY);

    /** Other values have an effect only together with these. */
    private static final String FEATURES = "dns.enabled=true,zookeeper.enabled=true,backup.claim=a,tokens.secret=a,"
            + "prometheus.enabled=true,prometheus.tokenSecret=a,tls.certManager.issuer.name=a,"
            + "service.type=LoadBalancer,service.loadBalancerSourceRanges={10.1.0.0/16},"
            + "observers.replicas=2,"
            + "observers.service.type=LoadBalancer,observers.service.loadBalancerSourceRanges={10.1.0.0/16},"
            + "observers.dnsService.type=LoadBalancer,observers.dnsService.loadBalancerSourceRanges={10.1.0.0/16},"
            + "dns.service.type=LoadBalancer,dns.service.loadBalancerSourceRanges={10.1.0.0/16}";

    /** The chart refuses these together with {@code dns.enabled=false}, so they are not part of {@link #FEATURES}. */
    private static final String FALLBACK = ",config.dns.staleTtlMs=1000,dns.fallback.enabled=true,"
            + "dns.fallback.service.type=LoadBalancer,dns.fallback.service.loadBalancerSourceRanges={10.1.0.0/16}";

    @Test
    void theSchemaAcceptsWhatTheReleasedOneAccepted(@TempDir Path chart) throws IOException {
        Release.PREVIOUS.copy(DIRECTORY, chart);
        Map<String, JsonNode> current = schemas(CURRENT);
        List<String> breaks = new ArrayList<>();
        schemas(chart).forEach((name, released) -> {
            JsonNode schema = current.get(name);
            if (schema == null) {
                breaks.add(name + " is gone");
                return;
            }
            for (Map.Entry<String, JsonNode> rule : schema.properties()) {
                if (!acceptsAsMuch(rule.getKey(), rule.getValue(), released.path(rule.getKey()))) {
                    breaks.add(name + " has the new rule " + rule);
                }
            }
        });
        assertEquals(List.of(), breaks, "These changes refuse released values");
    }

    /** A rule that cannot be compared, such as a pattern, must stay as it is. */
    private static boolean acceptsAsMuch(String keyword, JsonNode current, JsonNode released) {
        boolean existed = !released.isMissingNode();
        return switch (keyword) {
            case "$schema", "title", "description", "definitions" -> true;
            case "properties", "items" -> existed;
            case "minimum", "minLength", "minItems" -> existed && current.asDouble() <= released.asDouble();
            case "maximum", "maxLength", "maxItems" -> existed && current.asDouble() >= released.asDouble();
            case "type", "enum" -> existed && elements(current).containsAll(elements(released));
            // A default does not excuse a new required value, because `helm upgrade --reuse-values` ignores it.
            case "required" -> elements(released).containsAll(elements(current));
            default -> current.equals(released);
        };
    }

    private static List<JsonNode> elements(JsonNode oneOrMany) {
        return oneOrMany.isArray() ? oneOrMany.valueStream().toList() : List.of(oneOrMany);
    }

    @Test
    void eachReleasedValueChangesWhatHelmRenders(@TempDir Path chart) throws Exception {
        Release.PREVIOUS.copy(DIRECTORY, chart);
        String unchanged = render(chart, FEATURES);
        assertEquals(unchanged, render(chart, FEATURES), "This test needs a chart without random parts");
        List<String> ignored = new ArrayList<>();
        for (Map.Entry<String, JsonNode> value : schemas(chart).entrySet()) {
            String name = value.getKey();
            // Helm itself passes `global` to each subchart, and only a parent chart reads `enabled`.
            if (value.getValue().has("properties") || name.contains("[]") || name.matches("global|enabled")) {
                continue;
            }
            // Beside an issuer, the secret has another meaning.
            String others =
                    name.equals("tls.secret") ? "" : name.startsWith("dns.fallback.") ? FEATURES + FALLBACK : FEATURES;
            String change = name + sample(name, value.getValue());
            if (render(chart, others.isEmpty() ? change : others + "," + change)
                    .equals(others.equals(FEATURES) ? unchanged : render(chart, others))) {
                ignored.add(change);
            }
        }
        assertEquals(List.of(), ignored, "The templates ignore these released values");
    }

    /** What follows the name in Helm's {@code --set}, for a valid value that differs from the default and from {@link #FEATURES}. */
    private static String sample(String name, JsonNode schema) {
        if (schema.has("enum")) {
            return name.endsWith("pullPolicy")
                    ? "=Never"
                    : "=" + schema.get("enum").get(1).asText();
        }
        return switch (schema.path("type").asText()) {
            case "boolean" -> "=" + name.matches("fullNames|maintenance|tokens.serviceAccounts");
            case "integer" -> "=" + (schema.path("minimum").asLong() + 1);
            case "object" -> ".sample=other";
            case "array" ->
                schema.at("/items/type").asText().equals("object")
                        ? "[0]." + schema.at("/items/required/0").asText("key") + "=other"
                        : "={10.0.0.0/8}";
            default -> name.endsWith("size") ? "=7Gi" : "=other";
        };
    }

    /** Renders the current chart with the released defaults and these changes. */
    private static String render(Path released, String changes) throws Exception {
        String defaults = released.resolve("values.yaml").toString();
        Programs.Result helm = Programs.run(
                List.of("helm", "template", "locks", CURRENT.toString(), "-f", defaults, "--set", changes));
        assertEquals(0, helm.status(), changes + ": " + helm.output());
        return helm.output();
    }

    /** The schema of each value of a chart, by names such as {@code image.tag}, and {@code tolerations[]} for the items of a list. */
    private static Map<String, JsonNode> schemas(Path chart) throws IOException {
        JsonNode root =
                new ObjectMapper().readTree(chart.resolve("values.schema.json").toFile());
        Map<String, JsonNode> schemas = new LinkedHashMap<>();
        collect(root, "", root, schemas);
        assertTrue(schemas.size() > 1, "The schema in " + chart + " names no value");
        return schemas;
    }

    private static void collect(JsonNode root, String name, JsonNode schema, Map<String, JsonNode> schemas) {
        if (schema.has("$ref")) {
            collect(root, name, root.requiredAt(schema.get("$ref").asText().substring(1)), schemas);
            return;
        }
        schemas.put(name, schema);
        for (Map.Entry<String, JsonNode> child : schema.path("properties").properties()) {
            collect(root, (name.isEmpty() ? "" : name + ".") + child.getKey(), child.getValue(), schemas);
        }
        if (schema.has("items")) {
            collect(root, name + "[]", schema.get("items"), schemas);
        }
    }
}
