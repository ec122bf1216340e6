package io.lockservice.server.description;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.FreePorts;
import io.lockservice.server.contract.Answer;
import io.lockservice.server.contract.ContractTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Sends the examples of {@code openapi.yaml} to a cell. Each parameter with an example is sent. If an example of a reply
 * says {@code s1} where the cell says {@code s2}, later examples are sent with {@code s2} instead of {@code s1}.
 */
final class ExamplesContractTest extends ContractTest {
    private final Map<Object, Object> replied = new HashMap<>();

    /** The fencing token in the latest reply that has one. Other numbers of the examples are sent as they are. */
    private long token;

    @Test
    void everyExampleWorks() {
        List<Integer> ports = FreePorts.take(2);
        replied.put(7404, ports.get(0));
        replied.put(7304, ports.get(1));
        List<Operation> deletions = new ArrayList<>();
        for (Operation operation : Description.SERVED.operations()) {
            if (operation.method().equals("DELETE")) {
                deletions.add(0, operation);
            } else if (!operation.json().getJsonObject("responses").containsKey("101")) {
                run(operation);
            }
        }
        deletions.forEach(this::run);
    }

    private void run(Operation operation) {
        JsonObject file = operation.body("application/octet-stream");
        List<JsonObject> bodies = operation.jsonExamples();
        if (bodies.isEmpty()) {
            run(operation, file.getString("example", ""));
        }
        for (JsonObject body : bodies) {
            JsonObject schema = operation.body("application/json").getJsonObject("schema");
            assertEquals("", Schemas.errors(Schemas.strict(schema), body.encode()), operation + " " + body);
            run(operation, ((JsonObject) asReplied(body)).encode());
        }
    }

    private void run(Operation operation, String body) {
        JsonObject success = operation.json().getJsonObject("responses").stream()
                .filter(each -> each.getKey().startsWith("2"))
                .map(each -> (JsonObject) each.getValue())
                .findFirst()
                .orElseThrow();
        JsonObject content = success.getJsonObject("content", new JsonObject());
        List<String> headers = new ArrayList<>();
        content.fieldNames().stream().findFirst().ifPresent(type -> headers.add("Accept: " + type));
        examples(operation, "header").forEach((name, value) -> headers.add(name + ": " + value));
        String query = examples(operation, "query").entrySet().stream()
                .map(each -> each.getKey() + "=" + Operation.encoded(each.getValue()))
                .collect(Collectors.joining("&", "?", ""));
        String target = operation.path(examples(operation, "path")) + (query.equals("?") ? "" : query);

        Answer answer = send(operation.method(), target, body, headers.toArray(String[]::new));

        assertEquals(
                2, answer.status() / 100, () -> operation.method() + " " + target + " " + body + ": " + answer.text());
        JsonObject example =
                content.getJsonObject("application/json", new JsonObject()).getJsonObject("example");
        if (example != null) {
            compare(operation, example, answer.json());
        }
    }

    private Map<String, Object> examples(Operation operation, String place) {
        Map<String, Object> examples = new LinkedHashMap<>();
        operation
                .parameters(place)
                .filter(each -> each.containsKey("example"))
                .forEach(each -> examples.put(each.getString("name"), asReplied(each.getValue("example"))));
        return examples;
    }

    /** Examples have the fields that the cell sends. Their values differ. */
    private void compare(Operation operation, JsonObject example, JsonObject actual) {
        assertEquals(
                example.fieldNames(),
                actual.fieldNames(),
                () -> "in openapi.yaml, the example of a reply to " + operation);
        for (String name : example.fieldNames()) {
            if (example.getValue(name) instanceof JsonObject inner) {
                compare(operation, inner, actual.getJsonObject(name));
            } else if (example.getValue(name) instanceof String text) {
                replied.put(text, actual.getValue(name));
            } else if (name.equals("token")) {
                token = actual.getLong(name);
            }
        }
    }

    private Object asReplied(Object value) {
        if (value instanceof JsonObject object) {
            JsonObject changed = new JsonObject();
            object.forEach(each -> changed.put(each.getKey(), asReplied(each.getValue())));
            return changed.containsKey("token") ? changed.put("token", token) : changed;
        } else if (value instanceof JsonArray array) {
            return new JsonArray(array.stream().map(this::asReplied).toList());
        }
        return replied.getOrDefault(value, value);
    }
}
