package io.lockservice.client.calls;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.api.PercentText;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Response;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The calls for the service registry. An empty {@code status} selects the instances that are up. */
public final class ServiceApi {
    private ServiceApi() {}

    public record Instance(
            String id,
            String address,
            int port,
            List<String> tags,
            Map<String, String> metadata,
            int weight,
            @Nullable Check check,
            String session,
            String status,
            String reason,
            boolean drained,
            @Nullable Verdicts verdicts,
            JsonNode json) {}

    /** How the cell checks an instance. */
    public record Check(
            @Nullable String http,
            @Nullable String https,
            @Nullable String grpc,
            @Nullable String grpcs,
            boolean tcp,
            List<String> headerNames,
            @Nullable Integer port,
            long intervalMs,
            long timeoutMs,
            int passes,
            int failures,
            long removeAfterMs) {}

    public record Verdicts(
            @Nullable Drain drain,
            Verdict program,
            @Nullable CheckVerdict check) {}

    public record Verdict(String status, String reason, String since) {}

    public record CheckVerdict(String status, String reason, String since, String skipped) {}

    public record Drain(
            String id,
            String status,
            String reason,
            String since,
            String by,
            boolean operator,
            String address,
            @Nullable String teamReason) {}

    /**
     * The instances of a service. If {@code changed} is not null, the response is incremental, and {@code changed} and
     * {@code removed} take the place of {@code instances}.
     */
    public record Service(
            String service,
            List<Instance> instances,
            @Nullable List<Instance> changed,
            List<String> removed,
            List<String> absentDrains,
            List<Drain> drains,
            long revision,
            JsonNode json) {
        /** Returns a copy that contains only the matching instances. */
        public Service only(Predicate<Instance> wanted) {
            ObjectNode reply = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) json);
            reply.putArray("instances")
                    .addAll(instances.stream()
                            .filter(wanted)
                            .map(Instance::json)
                            .toList());
            return Records.read(reply, Service.class);
        }
    }

    public record Several(Map<String, List<Instance>> services, long revision) {}

    public record Count(String name, int up, int down, int draining, JsonNode json) {
        /** Returns whether only old drains remain of the service. */
        public boolean retired() {
            return json.path("retired").asBoolean();
        }
    }

    public record ServicePage(List<Count> services, String next) implements Page {}

    public record Report(
            String service,
            String id,
            @Nullable Instance instance,
            @Nullable Drain drain,
            Map<String, String> headers,
            List<Change> changes) {}

    /** The history that {@link Service#json} contains if the call has {@code status=any}. */
    public record Past(boolean exists, List<Departure> departures, String departuresSince) {}

    public record Departure(String id, String address, String time, String cause, String reason) {}

    /** One status change. {@code status} is null if the instance, its drain or its check was removed. */
    public record Change(
            String time, String source, @Nullable String status, String reason) {}

    public record Registered(
            String service,
            String id,
            String address,
            int port,
            String status,
            String reason,
            boolean drained,
            @Nullable String dns,
            Map<String, String> dnsTags) {}

    /**
     * The result of removing a drain. If {@code drained} is set, the team's own drain applies again, with its
     * {@code reason}.
     */
    public record Undrained(boolean drained, String reason) {}

    public record Targets(List<String> targets, Map<String, String> labels) {}

    public static ApiCall<ServicePage> listServices(String status) {
        return new ApiCall<>(
                        ApiRequest.get(Paths.SERVICES),
                        response -> listed(
                                response,
                                ServicePage.class,
                                json -> json.path("services").isArray()))
                .query("status", status);
    }

    /**
     * Returns the instances that are up for several services. The cell splits the names at commas, and strips their
     * spaces.
     */
    public static ApiCall<Several> getServices(List<String> names) {
        Predicate<JsonNode> hasLists = json -> json.path("services").isObject();
        return new ApiCall<>(ApiRequest.get(Paths.SERVICES), response -> listed(response, Several.class, hasLists))
                .encodedQuery("names=" + names.stream().map(PercentText::encode).collect(Collectors.joining(",")));
    }

    /** Returns the instances of a service. If {@code tag} is not empty, it returns only the instances with that tag. */
    public static ApiCall<Service> getService(String service, String tag, String status) {
        return followService(service, null, 0, false, status).query("tag", tag);
    }

    /**
     * Waits up to {@code waitMs} for a change after the revision {@code since}, unless that is null.
     *
     * @param changes whether the response may contain only the changes
     */
    public static ApiCall<Service> followService(
            String service, @Nullable Long since, long waitMs, boolean changes, String status) {
        Predicate<JsonNode> hasList = json -> json.path("instances").isArray()
                || (since != null
                        && json.path("changed").isArray()
                        && json.path("removed").isArray());
        ApiRequest get = ApiRequest.get(Paths.service(service)).waiting(since == null ? 0 : waitMs);
        return new ApiCall<>(get, response -> listed(response, Service.class, hasList))
                .query("waitMs", since == null ? null : waitMs)
                .query("since", since)
                .query("changes", changes)
                .query("status", status);
    }

    public static ApiCall<Report> getInstance(String service, String id) {
        return ApiCall.of(ApiRequest.get(Paths.instance(service, id)), Report.class);
    }

    /** {@code instance} is an {@code InstanceRequest} of {@code openapi.yaml}. */
    public static ApiCall<Registered> registerInstance(String service, String id, JsonObject instance) {
        return ApiCall.of(ApiRequest.put(Paths.instance(service, id)).json(instance), Registered.class);
    }

    public static ApiCall<Void> deregisterInstance(String service, String id) {
        return ApiCall.done(ApiRequest.delete(Paths.instance(service, id)));
    }

    /** Drains an instance. If {@code absent} is set, the ID is drained even if it is not registered. */
    public static ApiCall<Void> drainInstance(String service, String id, String reason, boolean absent) {
        JsonObject body = reason.isEmpty() ? new JsonObject() : JsonObject.of("reason", reason);
        return ApiCall.done(
                ApiRequest.put(Paths.instance(service, id) + "/drain").json(absent ? body.put("absent", true) : body));
    }

    public static ApiCall<Undrained> undrainInstance(String service, String id) {
        return ApiCall.of(ApiRequest.delete(Paths.instance(service, id) + "/drain"), Undrained.class);
    }

    /** Gives an instance a tag for as long as {@code sequencer} is valid. */
    public static ApiCall<Void> advertiseLeader(String service, String id, String tag, String sequencer) {
        return ApiCall.done(
                        ApiRequest.put(Paths.instance(service, id) + "/leader").json(JsonObject.of("tag", tag)))
                .fencedBy(sequencer);
    }

    public static ApiCall<List<Targets>> discoverForPrometheus() {
        return new ApiCall<>(
                ApiRequest.get("/v1/discovery/prometheus"), response -> Records.list(response.json(), Targets.class));
    }

    /** The response is a Traefik configuration. */
    public static ApiCall<JsonNode> discoverForTraefik(String domain) {
        return new ApiCall<>(ApiRequest.get("/v1/discovery/traefik"), Response::json).query("domain", domain);
    }

    /**
     * Decodes a list, and throws if the list or the revision is missing. The error page of a proxy must not be mistaken
     * for a service without instances.
     */
    private static <T> T listed(Response response, Class<T> type, Predicate<JsonNode> hasList) {
        JsonNode json = response.json();
        if (!hasList.test(json) || !json.path("revision").isIntegralNumber()) {
            throw Problems.exception(
                    "not-a-cell", "the response does not come from a cell: check the addresses of the replicas");
        }
        return Records.read(json, type);
    }
}
