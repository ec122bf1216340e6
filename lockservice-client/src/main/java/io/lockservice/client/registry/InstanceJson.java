package io.lockservice.client.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Name;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of the HTTP API for services. Public for {@code lockctl}.
 *
 * @hidden
 */
public final class InstanceJson {
    private InstanceJson() {}

    /** The path of the file in which the cell stores the instance. */
    static String node(String service, String id) {
        return Paths.node("/ls/local/services/" + service + "/" + id);
    }

    /** Throws {@link IllegalArgumentException} unless {@code name} is a valid name for a service or an instance. */
    static void check(String name) {
        if (name.indexOf('/') >= 0) {
            throw new IllegalArgumentException("'" + name + "' has a slash; services and instances have plain names");
        }
        try {
            Name.checkComponent(name);
        } catch (ProblemException e) {
            throw new IllegalArgumentException(
                    "'" + name + "' names no service or instance: "
                            + e.problem().detail(),
                    e);
        }
    }

    /** An instance that is up has no status, so that a cell without statuses accepts it. */
    static Operation register(String service, String id, Instance instance, Health health) {
        JsonObject body = new JsonObject()
                .put("address", instance.address())
                .put("port", instance.port())
                .put("tags", new JsonArray(instance.tags()))
                .put("metadata", new JsonObject(new LinkedHashMap<>(instance.metadata())))
                .put("weight", instance.weight());
        if (!health.isUp()) {
            body.put("status", health.status().label()).put("reason", health.reason());
        }
        return Operation.put(Paths.instance(service, id)).json(body);
    }

    /** Whether the cell refused a status because it is too old, or its upgrade is not finished. */
    static boolean lacksStatuses(Throwable failure) {
        return Problems.isBadField(failure, "status", "reason")
                || Problems.isCode(failure, ProblemCode.REPLICA_TOO_OLD);
    }

    /**
     * Returns the list at {@code path} in a cell's response. Throws if the list or the revision is missing: an error
     * page of a proxy, for example, must not be mistaken for a service without instances.
     */
    static JsonNode list(JsonNode body, String... path) {
        JsonNode list = body;
        for (String each : path) {
            list = list.path(each);
        }
        if (!list.isArray() || !body.path("revision").isIntegralNumber()) {
            throw new LockServiceException(
                    "not-a-cell", "the answer does not come from a cell: check the addresses of the replicas");
        }
        return list;
    }

    /** Parses a list of instances. Skips entries without a valid address and port, which a newer cell might send. */
    public static List<ServiceInstance> read(String service, JsonNode list) {
        List<ServiceInstance> instances = new ArrayList<>();
        for (JsonNode each : list) {
            ServiceInstance instance = instance(service, each);
            if (instance != null) {
                instances.add(instance);
            }
        }
        return List.copyOf(instances);
    }

    /** Parses an instance. Returns null if it has no valid address and port. */
    static @Nullable ServiceInstance instance(String service, JsonNode json) {
        String address = json.path("address").asText("");
        int port = json.path("port").asInt(0);
        if (address.isBlank() || port < 1 || port > 65_535) {
            return null;
        }
        List<String> tags = new ArrayList<>();
        json.path("tags").forEach(tag -> tags.add(tag.asText()));
        Map<String, String> metadata = new LinkedHashMap<>();
        json.path("metadata")
                .properties()
                .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asText()));
        int weight = Math.min(65_535, Math.max(1, json.path("weight").asInt(1)));
        return new ServiceInstance(
                service,
                json.path("id").asText(""),
                new Instance(address, port, tags, metadata, weight),
                json.path("session").asText(""),
                health(json));
    }

    /** A status that only a newer cell knows counts as down. */
    private static Health health(JsonNode json) {
        String reason = json.path("reason").asText("");
        return switch (json.path("status").asText("up")) {
            case "up" -> Health.UP;
            case "draining" -> Health.draining(reason);
            default -> Health.down(reason);
        };
    }
}
