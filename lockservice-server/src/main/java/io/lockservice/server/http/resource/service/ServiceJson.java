package io.lockservice.server.http.resource.service;

import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.api.codec.ReplySize;
import io.lockservice.server.http.json.JsonFields;
import io.lockservice.server.http.json.JsonText;
import io.lockservice.server.registry.CheckHeaders;
import io.lockservice.server.registry.Health;
import io.lockservice.server.registry.HealthCheck;
import io.lockservice.server.registry.HealthCheck.Kind;
import io.lockservice.server.registry.Registered;
import io.lockservice.server.registry.ServiceInstance;
import io.lockservice.server.registry.Status;
import io.lockservice.text.HostAddress;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Services and their instances as JSON. */
final class ServiceJson {
    private static final int MAX_ADDRESS_CHARS = 254;
    private static final int MAX_TAGS = 32;
    private static final int MAX_METADATA = 32;
    private static final int MAX_METADATA_KEY_CHARS = 64;
    private static final int MAX_METADATA_VALUE_CHARS = 256;
    private static final int INSTANCE_BYTES = 200;

    private ServiceJson() {}

    /**
     * What a client registers.
     *
     * @param headers those of the check; empty if there are none
     */
    record Registering(ServiceInstance instance, Map<String, String> headers) {}

    /** Reads the instance that a client registers. Throws a bad request that names the invalid field. */
    static Registering read(JsonFields fields) {
        String address = fields.requiredText("address", MAX_ADDRESS_CHARS);
        String wrong = HostAddress.problem(address);
        if (wrong != null) {
            throw fields.refusal("address", "address: " + wrong);
        }
        if (!fields.has("port")) {
            throw fields.refusal("port", "port is missing");
        }
        int port = (int) fields.number("port", 0, 1, ServiceInstance.MAX_UNSIGNED_SHORT);
        Map<String, String> headers = new LinkedHashMap<>();
        ServiceInstance instance = new ServiceInstance(
                address,
                port,
                fields.textList("tags", MAX_TAGS, ServiceInstance.MAX_TAG_CHARS),
                fields.texts("metadata", MAX_METADATA, MAX_METADATA_KEY_CHARS, MAX_METADATA_VALUE_CHARS),
                (int) fields.number("weight", 1, 1, ServiceInstance.MAX_UNSIGNED_SHORT),
                new Health(fields.choice("status", Status::label, Status.values()), reason(fields)),
                check(fields, port, headers));
        fields.finish();
        return new Registering(instance, headers);
    }

    /** The field {@code reason}, or an empty text. */
    static String reason(JsonFields fields) {
        return Objects.requireNonNullElse(fields.text("reason", Health.MAX_REASON_CHARS), "");
    }

    private static @Nullable HealthCheck check(JsonFields instance, int port, Map<String, String> headers) {
        JsonFields fields = instance.object("check");
        if (fields == null) {
            return null;
        }
        Map<Kind, String> named = new EnumMap<>(Kind.class);
        for (Kind kind : List.of(Kind.HTTP, Kind.HTTPS, Kind.GRPC, Kind.GRPCS)) {
            String path = fields.text(kind.field(), HealthCheck.MAX_PATH_CHARS);
            if (path != null && !kind.takes(path) && kind.isGrpc()) {
                throw fields.refusal(
                        kind.field(),
                        kind.field()
                                + " must be the name of a service such as shop.Cart, or \"\" for the whole server");
            } else if (path != null && !kind.takes(path)) {
                throw fields.refusal(
                        kind.field(),
                        kind.field()
                                + " must be a percent-encoded path such as /health; a check always goes to the instance's own"
                                + " address, and check.port can name another port");
            } else if (path != null) {
                named.put(kind, path);
            }
        }
        if (fields.flag(Kind.TCP.field())) {
            named.put(Kind.TCP, "");
        }
        if (named.size() != 1) {
            throw instance.refusal(
                    "check",
                    "check needs exactly one of http, https, grpc, grpcs and tcp, as in {\"http\":\"/health\"} or {\"tcp\":true}");
        }
        Map.Entry<Kind, String> only = named.entrySet().iterator().next();
        HealthCheck check = HealthCheck.of(
                only.getKey(),
                only.getValue(),
                each -> fields.number(each.field(), each.standard(port), each.min(), each.max()));
        readHeaders(fields, check.kind(), headers);
        fields.finish();
        return check.sending(headers.keySet());
    }

    private static void readHeaders(JsonFields check, Kind kind, Map<String, String> into) {
        Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        check.texts("headers", CheckHeaders.MAX, CheckHeaders.MAX_NAME_CHARS, CheckHeaders.MAX_VALUE_CHARS)
                .forEach((name, given) -> {
                    // A token that was read from a file often ends with a line break.
                    String value = given.strip();
                    String wrong = CheckHeaders.problem(name, value);
                    if (kind == Kind.TCP) {
                        throw check.refusal("headers", "a tcp check sends nothing; leave out headers, or use http");
                    } else if (wrong != null || !seen.add(name)) {
                        throw check.refusal(
                                "headers." + name,
                                wrong == null ? "the header " + name + " is there twice; give it once" : wrong);
                    }
                    into.put(name, value);
                });
    }

    /** About the length of a list from a service of this size. Tags may select few instances, but the search takes its time too. */
    static long estimate(int instances, ServiceFilter filter) {
        return (long) instances * (filter.tags().isEmpty() ? INSTANCE_BYTES : INSTANCE_BYTES / 10);
    }

    /** The refusal of instances that do not fit into one reply; null if they fit. */
    static @Nullable Problem tooLarge(List<Registered> instances) {
        long bytes = 0;
        for (Registered each : instances) {
            bytes += each.json().asUnquotedUTF8().length;
        }
        return bytes <= ReplySize.MOST_BYTES
                ? null
                : ReplySize.tooLarge(
                        "the instances",
                        bytes,
                        ReplySize.MOST_BYTES,
                        "ask for one service and one tag at a time, or register less metadata");
    }

    /** Throws content-too-large if the instances do not fit into one reply. */
    static void checkSize(List<Registered> instances) {
        Problem problem = tooLarge(instances);
        if (problem != null) {
            throw new ProblemException(problem);
        }
    }

    static void service(
            JsonGenerator json, Name name, Iterable<Registered> instances, ServiceFilter filter, long revision) {
        withoutRevision(json, name, instances, filter);
        json.writeNumberProperty("revision", revision);
    }

    /** Writes the fields of a service except the last, its revision. */
    static void withoutRevision(JsonGenerator json, Name name, Iterable<Registered> instances, ServiceFilter filter) {
        json.writeStringProperty("service", name.leaf());
        instances(json, "instances", instances, filter);
    }

    /** Callers that only want to send traffic get no verdicts, so that their replies stay short. */
    static void instances(JsonGenerator json, String field, Iterable<Registered> instances, ServiceFilter filter) {
        if (filter.status() != Status.UP) {
            JsonText.objects(json, field, instances, VerdictJson::instance);
            return;
        }
        json.writeArrayPropertyStart(field);
        for (Registered each : instances) {
            json.writeRawValue(each.json());
        }
        json.writeEndArray();
    }
}
