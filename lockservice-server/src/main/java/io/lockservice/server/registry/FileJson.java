package io.lockservice.server.registry;

import io.lockservice.api.Content;
import java.io.ByteArrayOutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.NumberInput;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the JSON objects in the files of the registry. It uses no {@code ObjectMapper}: the first one loads 300 classes, which
 * would stall the event loop of every replica at the first registration.
 */
final class FileJson {
    /** These settings decide what a stored file means, so they do not follow Jackson's current defaults. */
    private static final JsonFactory JSON = JsonFactory.builderWithJackson2Defaults()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(1_000).build())
            .build();

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private FileJson() {}

    interface Fields {
        void writeTo(JsonGenerator json);
    }

    /** Content that is not JSON has no fields, because clients can write anything into these files. */
    static JsonNode read(Content content) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), content.bytes())) {
            return parser.nextToken() == null ? MissingNode.getInstance() : value(parser);
        } catch (JacksonException other) {
            return MissingNode.getInstance();
        }
    }

    /** Reads the value that begins at the current token. The parser limits the depth, and fails at an early end. */
    private static JsonNode value(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                ObjectNode object = NODES.objectNode();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String name = parser.currentName();
                    parser.nextToken();
                    object.set(name, value(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser));
                }
                yield array;
            }
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> NODES.numberNode(parser.getIntValue());
                    case LONG -> NODES.numberNode(parser.getLongValue());
                    default -> NODES.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
            default -> NODES.nullNode();
        };
    }

    /**
     * Converts any value to text. Clients can write anything into these files, so this method and the next two never fail. They do not use
     * Jackson's conversions, which change between its versions, because every replica must derive the same registry from a stored file.
     */
    static String text(JsonNode value) {
        return switch (value.getNodeType()) {
            case STRING -> value.stringValue();
            case NUMBER -> value.numberValue().toString();
            case BOOLEAN -> String.valueOf(value.booleanValue());
            case NULL -> "null";
            default -> "";
        };
    }

    static String textOrEmpty(JsonNode value) {
        return value.isNull() ? "" : text(value);
    }

    /** Converts a number, a boolean or numeric text to a whole number. Any other value gives {@code otherwise}. */
    static long number(JsonNode value, long otherwise) {
        return switch (value.getNodeType()) {
            case STRING -> NumberInput.parseAsLong(value.stringValue(), otherwise);
            case NUMBER -> value.numberValue().longValue();
            case BOOLEAN -> value.booleanValue() ? 1 : 0;
            default -> otherwise;
        };
    }

    static Content write(Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            fields.writeTo(json);
            json.writeEndObject();
        }
        return new Content(bytes.toByteArray());
    }
}
