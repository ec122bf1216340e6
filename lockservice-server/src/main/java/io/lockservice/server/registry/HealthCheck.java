package io.lockservice.server.registry;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/**
 * How the cell checks an instance. A check has no host: it goes to the address of its instance.
 *
 * @param path what an HTTP check requests, or the name of a gRPC service; empty for {@link Kind#TCP} and for a whole gRPC server
 * @param headerNames the headers that the check sends. Their values are in {@link CheckHeaders}
 * @param amounts a value for each {@link Amount}
 */
public record HealthCheck(Kind kind, String path, List<String> headerNames, Map<Amount, Long> amounts) {
    /** The longest path, in characters. */
    public static final int MAX_PATH_CHARS = 256;

    private static final Pattern PATH = Pattern.compile("/[!-~&&[^#]]*");

    private static final Pattern GRPC_SERVICE = Pattern.compile("[!-~&&[^/]]*");

    /** What a check does. */
    public enum Kind {
        /** Sends a GET, and passes with a status from 200 to 299. */
        HTTP("http"),
        /** The same over TLS. */
        HTTPS("https"),
        /** Passes if a connection is accepted. */
        TCP("tcp"),
        /** Asks by gRPC's health protocol, and passes with SERVING. */
        GRPC("grpc"),
        /** The same over TLS. */
        GRPCS("grpcs");

        private final String field;

        Kind(String field) {
            this.field = field;
        }

        /** The name of its field in JSON. */
        public String field() {
            return field;
        }

        public boolean isGrpc() {
            return this == GRPC || this == GRPCS;
        }

        /** Whether {@code text} can be the {@link HealthCheck#path} of such a check. A path of HTTP may have a query. */
        public boolean takes(String text) {
            return text.length() <= MAX_PATH_CHARS
                    && (isGrpc() ? GRPC_SERVICE : PATH).matcher(text).matches();
        }
    }

    /** The numbers of a check, with their defaults and limits. */
    public enum Amount {
        /** Where the check connects. The default is the port of the instance. */
        PORT("port", 0, 1, ServiceInstance.MAX_UNSIGNED_SHORT),
        /** From the start of one attempt to the start of the next. */
        INTERVAL_MS("intervalMs", 5_000, 500, 3_600_000),
        /** How long an attempt may take. */
        TIMEOUT_MS("timeoutMs", 2_000, 100, 30_000),
        /** How many attempts in a row must pass before the instance is up. */
        PASSES("passes", 1, 1, 100),
        /** How many attempts in a row must fail before the instance is down. */
        FAILURES("failures", 2, 1, 100),
        /** How long an instance without a session may stay down before the cell removes it. */
        REMOVE_AFTER_MS("removeAfterMs", 86_400_000, 1_000, 365 * 86_400_000L);

        private final String field;
        private final long standard;
        private final long min;
        private final long max;

        Amount(String field, long standard, long min, long max) {
            this.field = field;
            this.standard = standard;
            this.min = min;
            this.max = max;
        }

        /** Its name in JSON. */
        public String field() {
            return field;
        }

        /** Its default for an instance at {@code port}. */
        public long standard(int port) {
            return this == PORT ? port : standard;
        }

        /** Its smallest value. */
        public long min() {
            return min;
        }

        /** Its largest value. */
        public long max() {
            return max;
        }
    }

    /** A check with the numbers that {@code values} returns. */
    public static HealthCheck of(Kind kind, String path, ToLongFunction<Amount> values) {
        Map<Amount, Long> amounts = new EnumMap<>(Amount.class);
        Arrays.stream(Amount.values()).forEach(each -> amounts.put(each, values.applyAsLong(each)));
        return new HealthCheck(kind, path, List.of(), Collections.unmodifiableMap(amounts));
    }

    /** The same check, which sends these headers. */
    public HealthCheck sending(Collection<String> names) {
        return new HealthCheck(kind, path, List.copyOf(names), amounts);
    }

    /** The check in the file of an instance at {@code port}, or null if it has no valid one. Numbers are kept within their limits. */
    static @Nullable HealthCheck of(JsonNode json, int port) {
        ToLongFunction<Amount> values = each ->
                Math.max(each.min, Math.min(each.max, FileJson.number(json.path(each.field), each.standard(port))));
        for (Kind kind : Kind.values()) {
            JsonNode value = json.path(kind.field());
            if (kind == Kind.TCP ? value.booleanValue(false) : value.isString() && kind.takes(FileJson.text(value))) {
                return of(kind, kind == Kind.TCP ? "" : FileJson.text(value), values)
                        .sending(StreamSupport.stream(json.path("headerNames").spliterator(), false)
                                .map(FileJson::text)
                                .toList());
            }
        }
        return null;
    }

    /** One of the numbers. */
    public long get(Amount amount) {
        return amounts.getOrDefault(amount, amount.standard);
    }

    void writeField(JsonGenerator json) {
        json.writeObjectPropertyStart("check");
        if (kind == Kind.TCP) {
            json.writeBooleanProperty(kind.field(), true);
        } else {
            json.writeStringProperty(kind.field(), path);
        }
        if (!headerNames.isEmpty()) {
            json.writeName("headerNames");
            json.writeArray(headerNames.toArray(String[]::new), 0, headerNames.size());
        }
        for (Amount each : Amount.values()) {
            json.writeNumberProperty(each.field, get(each));
        }
        json.writeEndObject();
    }
}
