package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.lockservice.api.ProblemCode;
import io.lockservice.server.description.Description;
import io.lockservice.server.description.Operation;
import io.lockservice.server.http.exchange.Route;
import io.lockservice.server.http.exchange.Route.Trait;
import io.lockservice.server.http.request.Target;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares {@code openapi.yaml} with the resources. The server itself says what it knows: its refusals of an unknown
 * parameter or field list the known ones. {@code *ContractTest} compare the replies.
 */
final class OpenApiTest {
    private static final String FILE = "openapi.yaml and the server differ: ";
    private static final String UNKNOWN = "unknown";
    private static final Pattern KNOWN = Pattern.compile("^unknown (?:field|query parameter) .*; known here: (.*)$");
    private static final Pattern STATUS_OR_CODE = Pattern.compile("\\b([1-5]\\d\\d)\\b|`([a-z-]+)`");
    private static final Pattern HEADER = Pattern.compile("\"((?:[A-Z]\\w*-)+[A-Z]\\w+)\"");

    /** Headers that HTTP itself, browsers or proxies define, so that a description does not name them. */
    private static final Set<String> COMMON = Set.of(
            "Cache-Control",
            "Content-Encoding",
            "Content-Length",
            "Content-Range",
            "Content-Security-Policy",
            "Content-Type",
            "Referrer-Policy",
            "Transfer-Encoding",
            "X-Accel-Buffering",
            "X-Content-Type-Options",
            "X-Envoy-Expected-Rq-Timeout-Ms");

    private static HttpApiFixture server;

    @BeforeAll
    static void open() {
        server = new HttpApiFixture();
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static List<Operation> operations() {
        return Description.SERVED.operations();
    }

    @Test
    void isServedToEverybody() throws IOException {
        Wire.Response response = server.get("/openapi.yaml");

        assertEquals(200, response.status());
        assertEquals("application/yaml", response.header("Content-Type"));
        assertEquals("openapi: 3.1.0", response.text().lines().findFirst().orElse(""));
    }

    /** A generated client in Go sends each default, but the server refuses a parameter that does not go with the others. */
    @Test
    void noParameterHasADefault() {
        for (Operation operation : operations()) {
            for (JsonObject parameter : operation.parameters()) {
                assertFalse(
                        parameter.getJsonObject("schema").containsKey("default"),
                        () -> operation + ": give the default of " + parameter.getString("name")
                                + " in its description");
            }
        }
    }

    @Test
    void theTableAndTheDescriptionHaveTheSameRoutes() {
        Map<String, Set<String>> described = new TreeMap<>();
        for (Operation operation : operations()) {
            Map<String, Boolean> facts = Map.of(
                    "public", new JsonArray().equals(operation.json().getJsonArray("security")),
                    "query", operation.parameters("query").findAny().isPresent());
            described.put(operation.toString(), holding(facts));
        }
        Map<String, Set<String>> served = new TreeMap<>();
        for (Route row : server.api().routes().rows()) {
            served.put(row.toString(), holding(Map.of("public", row.is(Trait.PUBLIC), "query", row.is(Trait.QUERY))));
        }
        // The console is a page for people, not a part of the API.
        served.keySet().removeAll(Set.of("GET /", "GET /console/{file}"));
        assertEquals(lines(served), lines(described), FILE + "the rows of Routes, and the operations below 'paths'");
    }

    private static Set<String> holding(Map<String, Boolean> facts) {
        return facts.keySet().stream().filter(facts::get).collect(Collectors.toCollection(TreeSet::new));
    }

    /** An earlier row with a parameter could hide a later one. */
    @Test
    void everyOperationReachesItsRow() {
        for (Operation operation : operations()) {
            Route found = server.api()
                    .routes()
                    .find(HttpMethod.valueOf(operation.method()), Target.parse(operation.samplePath()));
            assertEquals(operation.toString(), found.toString());
        }
    }

    @Test
    void everyQueryParameterIsDescribed() {
        Map<String, Set<String>> described = new TreeMap<>();
        Map<String, Set<String>> known = new TreeMap<>();
        for (Operation operation : operations()) {
            Map<String, String> samples = new TreeMap<>();
            operation.parameters("query").forEach(each -> samples.put(each.getString("name"), sample(each)));
            described.put(operation.toString(), samples.keySet());
            Set<String> here = known.computeIfAbsent(operation.toString(), name -> new TreeSet<>());
            here.addAll(known(operation, "?" + UNKNOWN, ""));
            samples.forEach(
                    (name, value) -> here.addAll(known(operation, "?" + name + "=" + value + "&" + UNKNOWN, "")));
        }
        assertEquals(lines(known), lines(described), FILE + "the query parameters that the server reads");
    }

    private static String sample(JsonObject parameter) {
        JsonObject schema = parameter.getJsonObject("schema");
        Object value = schema.getValue("minimum", schema.getValue("type").equals("boolean") ? "true" : "x");
        JsonArray choices = schema.getJsonArray("enum");
        return Operation.encoded(choices == null ? value : choices.getValue(choices.size() - 1));
    }

    /** What the server knows at the place of an unknown parameter or field, or the one that it refuses instead. */
    private static Set<String> known(Operation operation, String query, String body) {
        Wire.Response response = server.send(
                operation.method(), here(operation.samplePath() + query), here(body), "Lockservice-Session: s1");
        JsonObject problem = response.json();
        Matcher list = KNOWN.matcher(problem.getString("detail", ""));
        if (list.matches()) {
            return Set.of(list.group(1).split(", ", -1));
        }
        boolean isRefused = !problem.getString("detail", "").startsWith("unknown") && !query.isEmpty();
        return isRefused && query.startsWith("?" + problem.getString("field") + "=")
                ? Set.of(problem.getString("field"))
                : Set.of();
    }

    /** Several examples are for different fields of one schema, so their results are added. */
    @Test
    void everyFieldOfARequestIsDescribed() {
        Map<Set<String>, Set<String>> known = new HashMap<>();
        Map<Set<String>, String> places = new HashMap<>();
        for (Operation operation : operations()) {
            for (JsonObject example : operation.jsonExamples()) {
                JsonObject schema = operation.body("application/json").getJsonObject("schema");
                eachObject(schema, example, (fields, object) -> {
                    object.put(UNKNOWN, 1);
                    known.computeIfAbsent(fields, first -> new TreeSet<>())
                            .addAll(known(operation, "", example.encode()));
                    places.put(fields, operation.toString());
                    object.remove(UNKNOWN);
                });
            }
        }
        known.forEach((described, read) -> assertEquals(
                read, described, FILE + "the fields of a request that the server reads, " + places.get(described)));
        assertEquals(Set.of(), undescribed(), "give an example in openapi.yaml");
    }

    private static Set<String> undescribed() {
        return operations().stream()
                .filter(each -> !each.body("application/json").isEmpty()
                        && each.jsonExamples().isEmpty())
                .map(Operation::toString)
                .collect(Collectors.toSet());
    }

    /** Visits all objects with fields of their own, from the innermost. */
    private static void eachObject(JsonObject schema, Object value, BiConsumer<Set<String>, JsonObject> visit) {
        if (value instanceof JsonArray array) {
            array.forEach(each -> eachObject(schema.getJsonObject("items"), each, visit));
        } else if (value instanceof JsonObject object && schema.containsKey("properties")) {
            JsonObject properties = schema.getJsonObject("properties");
            for (String name : List.copyOf(object.fieldNames())) {
                eachObject(properties.getJsonObject(name), object.getValue(name), visit);
            }
            visit.accept(new TreeSet<>(properties.fieldNames()), object);
        }
    }

    @Test
    void everyHeaderIsDescribed() throws IOException {
        Set<String> described = new TreeSet<>();
        for (Operation operation : operations()) {
            operation.parameters("header").forEach(each -> described.add(each.getString("name")));
            for (Map.Entry<String, Object> response : operation.json().getJsonObject("responses")) {
                JsonObject none = new JsonObject();
                described.addAll(((JsonObject) response.getValue())
                        .getJsonObject("headers", none)
                        .fieldNames());
            }
        }
        Set<String> named = new TreeSet<>();
        HEADER.matcher(sources("http")).results().forEach(each -> named.add(each.group(1)));
        named.removeAll(COMMON);
        named.removeAll(described);
        assertEquals(
                Set.of(), named, FILE + "no parameter and no response has these headers, which the package http names");
        assertEquals(
                Set.of(), notIn(sources("http"), described), FILE + "the package http does not name these headers");
    }

    /** {@code *ContractTest} find fields of replies that are not described. This finds those that no longer exist. */
    @Test
    void everyDescribedFieldExists() throws IOException {
        Set<String> described = new TreeSet<>();
        operations().forEach(operation -> addFields(operation.json().getJsonObject("responses"), described));

        assertEquals(Set.of(), notIn(sources(""), described), FILE + "no class of the server writes these fields");
    }

    private static void addFields(Object json, Set<String> names) {
        if (json instanceof JsonArray array) {
            array.forEach(each -> addFields(each, names));
        } else if (json instanceof JsonObject object) {
            names.addAll(object.getJsonObject("properties", new JsonObject()).fieldNames());
            object.forEach(each -> addFields(each.getValue(), names));
        }
    }

    private static Set<String> notIn(String sources, Set<String> texts) {
        return texts.stream()
                .filter(text -> !sources.contains('"' + text + '"'))
                .collect(Collectors.toSet());
    }

    /** The source text of the package {@code name} of the server, with the packages in it. */
    private static String sources(String name) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/lockservice/server", name))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    @Test
    void everyProblemCodeIsDescribed() {
        Set<String> codes = Arrays.stream(ProblemCode.values())
                .map(ProblemCode::label)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> described = Description.SERVED.schema("ProblemCode").getJsonArray("x-extensible-enum").stream()
                .map(String.class::cast)
                .collect(Collectors.toCollection(TreeSet::new));
        assertEquals(codes, described, FILE + "the codes of problems");

        Set<String> named = new TreeSet<>();
        for (Operation operation : operations()) {
            for (Map.Entry<String, Object> response : operation.json().getJsonObject("responses")) {
                String status = response.getKey();
                Matcher next = STATUS_OR_CODE.matcher(((JsonObject) response.getValue()).getString("description"));
                while (next.find()) {
                    status = next.group(1) == null ? status : next.group(1);
                    if (next.group(2) != null && codes.contains(next.group(2))) {
                        named.add(next.group(2) + " " + status);
                    }
                }
            }
        }
        assertEquals(
                Arrays.stream(ProblemCode.values())
                        .map(code -> code.label() + " " + code.status())
                        .collect(Collectors.toCollection(TreeSet::new)),
                named,
                FILE + "the codes that descriptions of responses name, and their statuses");
    }

    /** The examples are for a cell of another name. */
    private static String here(String text) {
        return text.replace("/ls/local", "/ls/" + HttpApiFixture.CELL).replace("%2Flocal", "%2F" + HttpApiFixture.CELL);
    }

    /** One line for each entry, so that a failure shows the difference. */
    private static String lines(Map<String, Set<String>> sets) {
        List<String> lines = new ArrayList<>();
        sets.forEach((key, values) -> lines.add(key + " " + values));
        return String.join("\n", lines);
    }
}
