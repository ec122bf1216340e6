package io.lockservice.server.description;

import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Compares JSON with the schemas of the description. */
final class Schemas {
    private static final SchemaRegistry REGISTRY =
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private static final List<String> COMBINED = List.of("allOf", "anyOf", "oneOf");

    private Schemas() {}

    /** A schema that refuses fields and values without a description, which the description allows for later versions. */
    static Schema strict(JsonObject schema) {
        return REGISTRY.getSchema(closed(schema.copy()).encode(), InputFormat.JSON);
    }

    /** What is wrong with a JSON text, one line each. */
    static String errors(Schema schema, String json) {
        return schema.validate(json, InputFormat.JSON).stream()
                .map(Error::toString)
                .collect(Collectors.joining("\n"));
    }

    private static JsonObject closed(JsonObject schema) {
        if (schema.containsKey("x-extensible-enum")) {
            schema.put("enum", schema.getValue("x-extensible-enum"));
        }
        closeFields(schema);
        boolean isObject = schema.containsKey("properties") || COMBINED.stream().anyMatch(schema::containsKey);
        return isObject && !schema.containsKey("additionalProperties")
                ? schema.put("unevaluatedProperties", false)
                : schema;
    }

    /** Parts of a combined schema stay open themselves, because each describes only some of the fields. */
    private static void closeFields(JsonObject schema) {
        for (Map.Entry<String, Object> field : schema.getJsonObject("properties", new JsonObject())) {
            closed((JsonObject) field.getValue());
        }
        for (String nested : List.of("items", "additionalProperties")) {
            if (schema.getValue(nested) instanceof JsonObject each) {
                closed(each);
            }
        }
        for (String combined : COMBINED) {
            schema.getJsonArray(combined, new JsonArray()).forEach(part -> closeFields((JsonObject) part));
        }
    }
}
