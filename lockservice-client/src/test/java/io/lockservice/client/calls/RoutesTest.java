package io.lockservice.client.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.lockservice.Tick;
import io.lockservice.api.Content;
import io.lockservice.api.LockCreation;
import io.lockservice.api.LockMode;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.api.history.Moment;
import io.lockservice.client.SessionListener;
import io.lockservice.client.transport.Lane;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The typed calls agree with {@code openapi.yaml}. */
final class RoutesTest {
    private static final List<Class<?>> TOPICS = List.of(
            AclApi.class,
            CellApi.class,
            EventApi.class,
            HistoryApi.class,
            JobApi.class,
            LockApi.class,
            NodeApi.class,
            ServiceApi.class,
            SessionApi.class);

    /** No argument has its default value, so that a call has all its parameters and fields. */
    private static final Map<Class<?>, Object> ARGUMENTS = Map.ofEntries(
            Map.entry(String.class, "x"),
            Map.entry(boolean.class, true),
            Map.entry(int.class, 1),
            Map.entry(Integer.class, 1),
            Map.entry(long.class, 1L),
            Map.entry(Long.class, 1L),
            Map.entry(long[].class, new long[] {1}),
            Map.entry(byte[].class, new byte[1]),
            Map.entry(List.class, List.of("x")),
            Map.entry(Map.class, Map.of("x", "y")),
            Map.entry(JsonObject.class, new JsonObject()),
            Map.entry(ApiCall.class, EventApi.readEvents("/ls/local/x", true, 1L, 1)),
            Map.entry(Moment.class, Moment.ofTime(1)),
            Map.entry(Tick.class, Tick.of(1, Duration.ofHours(1)).maxAttempts(1).overdueAfter(Duration.ofDays(1))),
            Map.entry(LockMode.class, LockMode.SHARED),
            Map.entry(LockCreation.class, LockCreation.NEVER),
            Map.entry(ApiRequest.class, LockApi.acquireLock("/ls/local/x").operation()),
            Map.entry(ApiRequest.Timing.class, new ApiRequest.Timing(1, 1, 1, 1, Lane.KEEP_ALIVE, true, null)),
            Map.entry(NodeApi.NewNode.class, new NodeApi.NewNode(true, NodeKind.FILE, true, new Content(new byte[1]))));

    private static final Map<Method, ApiRequest> CALLS = new LinkedHashMap<>();
    private static final List<Route> ROUTES = new ArrayList<>();
    private static JsonNode description = MissingNode.getInstance();

    private record Route(String verb, String template, JsonNode shared, JsonNode own) {
        String id() {
            return own.path("operationId").asText();
        }

        boolean takes(ApiRequest operation) {
            String pattern = template.replace("{name}", "ls/local/x").replaceAll("\\{\\w+}", "[^/]+");
            return operation.method().name().equalsIgnoreCase(verb)
                    && operation.path().split("\\?", 2)[0].matches(pattern);
        }
    }

    @BeforeAll
    static void readDescriptionAndMakeCalls() throws IOException, ReflectiveOperationException {
        try (InputStream text =
                RoutesTest.class.getResourceAsStream("/io/lockservice/server/http/resource/openapi.yaml")) {
            description = new YAMLMapper().readTree(text);
        }
        description
                .path("paths")
                .forEachEntry((path, verbs) -> verbs.forEachEntry((verb, route) -> {
                    // A deprecated route serves only the clients of the previous release.
                    if (route.has("operationId") && !route.path("deprecated").asBoolean()) {
                        ROUTES.add(new Route(verb, path, verbs, route));
                    }
                }));
        for (Class<?> topic : TOPICS) {
            for (Method method : topic.getMethods()) {
                if (method.getReturnType() == ApiCall.class) {
                    Object[] arguments = Stream.of(method.getParameters())
                            .map(each -> each.getName().equals("name") ? "/ls/local/x" : ARGUMENTS.get(each.getType()))
                            .toArray();
                    CALLS.put(method, ((ApiCall<?>) method.invoke(null, arguments)).operation());
                }
            }
        }
    }

    @Test
    void eachRouteHasAMethodOfItsNameThatCallsIt() {
        assertTrue(ROUTES.size() > 40, "the description was not read");
        Set<String> missing = new TreeSet<>();
        ROUTES.forEach(route -> missing.add(route.id()));
        CALLS.forEach((method, operation) -> {
            if (routeOf(operation).id().equals(method.getName())) {
                missing.remove(method.getName());
            }
        });
        assertEquals(Set.of(), missing, "Add a method for each of these routes to client.calls");
    }

    @Test
    void aCallSendsOnlyWhatItsRouteAccepts() {
        CALLS.forEach((method, operation) -> {
            Route route = routeOf(operation);
            Set<String> known = new TreeSet<>(Set.of("Accept", "Content-Type"));
            Stream.of(route.shared(), route.own())
                    .flatMap(each -> each.path("parameters").valueStream())
                    .forEach(each -> known.add(resolved(each).path("name").asText()));
            known.addAll(properties(jsonSchema(route.own().path("requestBody"))).keySet());

            Set<String> sent = new TreeSet<>(operation.headers().keySet());
            Stream.of(operation.path().split("[?&]")).skip(1).forEach(each -> sent.add(each.split("=", 2)[0]));
            if (operation.headers().containsKey("Content-Type")) {
                sent.addAll(new JsonObject(Objects.requireNonNull(operation.body())).fieldNames());
            }
            sent.removeAll(known);
            assertEquals(Set.of(), sent, method.getName());
        });
    }

    /** The cell refuses a repeated parameter, and lockctl's --stale may meet a call that is stale already. */
    @Test
    void aCallIsMadeStaleOnlyOnce() {
        assertEquals(
                "/v1/cell?consistency=stale",
                CellApi.getCell().stale().stale().operation().path());
    }

    @Test
    void eachComponentOfAReplyIsAPropertyOfItsSchema() {
        CALLS.forEach((method, operation) -> {
            List<JsonNode> schemas = routeOf(operation)
                    .own()
                    .path("responses")
                    .propertyStream()
                    .filter(each -> each.getKey().startsWith("2"))
                    .flatMap(each -> jsonSchema(each.getValue()).stream())
                    .toList();
            check(method.getName(), argument(method.getGenericReturnType(), 0), schemas);
        });
        check("an event", SessionListener.Event.class, List.of(description.at("/components/schemas/SessionEvent")));
        check("a refusal", Refusal.class, jsonSchema(description.at("/components/responses/Problem")));
    }

    private static void check(String where, Type type, List<JsonNode> schemas) {
        if (type instanceof ParameterizedType generic) {
            if (generic.getRawType() == Optional.class) {
                check(where, argument(type, 0), schemas);
            } else if (generic.getRawType() == List.class) {
                check(where, argument(type, 0), children(schemas, "items"));
            } else {
                check(where, argument(type, 1), children(schemas, "additionalProperties"));
            }
        } else if (type == NodeApi.Entries.class) {
            check(where, NodeApi.Descendants.class, schemas);
        } else if (type == NodeApi.Node.class || type == NodeApi.Entry.class) {
            // These are read by hand, because the fields of their stat are beside the others.
            check(where, Stat.class, schemas);
        } else if (type instanceof Class<?> record && record.isRecord()) {
            Map<String, List<JsonNode>> properties = properties(schemas);
            for (RecordComponent each : record.getRecordComponents()) {
                if (each.getType() != JsonNode.class) {
                    String name = where + "." + each.getName();
                    List<JsonNode> described = properties.getOrDefault(each.getName(), List.of());
                    assertTrue(!described.isEmpty(), name + " is not in openapi.yaml");
                    if (record != Stat.class) {
                        check(name, each.getGenericType(), described);
                        checkScalar(name, each.getType(), described);
                    }
                }
            }
        }
    }

    private static void checkScalar(String where, Class<?> type, List<JsonNode> schemas) {
        String expected = switch (type.getSimpleName().toLowerCase(Locale.ROOT)) {
            case "string" -> "string";
            case "int", "integer", "long" -> "integer";
            case "boolean" -> "boolean";
            case "double" -> "number";
            default -> "";
        };
        assertTrue(
                schemas.stream()
                        .anyMatch(each -> each.path("type").toString().contains(expected)
                                || (type == long.class
                                        && each.path("format").asText().equals("date-time"))),
                where + " is no " + expected + " in openapi.yaml");
    }

    private static Route routeOf(ApiRequest operation) {
        return ROUTES.stream()
                .filter(route -> route.takes(operation))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no route takes " + operation.method() + " " + operation.path()));
    }

    private static Type argument(Type generic, int index) {
        return ((ParameterizedType) generic).getActualTypeArguments()[index];
    }

    private static List<JsonNode> jsonSchema(JsonNode message) {
        return children(resolved(message).path("content").valueStream().toList(), "schema");
    }

    private static List<JsonNode> children(List<JsonNode> parents, String name) {
        return parents.stream().flatMap(each -> parts(each.path(name))).toList();
    }

    private static Map<String, List<JsonNode>> properties(List<JsonNode> schemas) {
        Map<String, List<JsonNode>> all = new HashMap<>();
        schemas.forEach(schema -> schema.path("properties")
                .forEachEntry((name, property) -> all.computeIfAbsent(name, ignored -> new ArrayList<>())
                        .addAll(parts(property).toList())));
        return all;
    }

    /** A schema, and those that it is made of. */
    private static Stream<JsonNode> parts(JsonNode reference) {
        JsonNode schema = resolved(reference);
        return Stream.concat(
                Stream.of(schema),
                Stream.of("allOf", "anyOf", "oneOf")
                        .flatMap(each -> schema.path(each).valueStream())
                        .flatMap(RoutesTest::parts));
    }

    private static JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? description.at(node.path("$ref").asText().substring(1)) : node;
    }
}
