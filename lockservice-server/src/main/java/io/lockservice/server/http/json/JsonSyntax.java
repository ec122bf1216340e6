package io.lockservice.server.http.json;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.text.SavedText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses JSON into plain values: {@link String}, {@link Long}, {@link Boolean}, {@link Map}, {@link List},
 * {@link #NULL}, and {@link Double} for numbers that are not whole or do not fit into a long. Refuses repeated fields.
 *
 * <p>Jackson does not decode the bytes here, because it accepts some invalid UTF-8.
 */
final class JsonSyntax {
    /** The value of a field that is {@code null}. */
    static final Object NULL = new Object();

    private static final int MAX_DEPTH = 16;

    /** Up to this value, a double can represent every whole number. */
    private static final double EXACT = 1L << 53;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    private JsonSyntax() {}

    /**
     * The place of a value in the body. Its text is built only for a problem: building it for each value would take
     * time that grows with the square of the body's length.
     *
     * @param within the place of the object or array that has the value; null for a field of the body
     * @param name the name of the field, or null for an element of an array
     * @param index the index of an element
     */
    private record Place(@Nullable Place within, @Nullable String name, int index) {
        @Override
        public String toString() {
            String before = within == null ? "" : within.toString();
            if (name == null) {
                return before + "[" + index + "]";
            }
            return within == null ? name : before + "." + name;
        }
    }

    /** Parses the object in {@code body}, or {@code null}. Throws a bad request for the field {@code body}, or for a repeated field. */
    static @Nullable Map<String, Object> object(byte[] body) {
        String text = text(body);
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            JsonToken first = parser.nextToken();
            if (first != JsonToken.START_OBJECT && first != JsonToken.VALUE_NULL) {
                throw bad("the body must be one JSON object");
            }
            Map<String, Object> fields = first == JsonToken.VALUE_NULL ? null : object(parser, null);
            if (parser.nextToken() != null) {
                throw bad("the body must be one JSON object with nothing after it");
            }
            return fields;
        } catch (JacksonException e) {
            throw bad("the body is not valid JSON" + position(e) + ": " + JsonMistake.reason(e));
        }
    }

    private static Map<String, Object> object(JsonParser parser, @Nullable Place within) {
        Map<String, Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            Place place = new Place(within, name, 0);
            parser.nextToken();
            if (fields.put(name, value(parser, place)) != null) {
                throw new ProblemException(
                        Problem.badField(place.toString(), "field '" + place + "' is given twice; give it once"));
            }
        }
        return fields;
    }

    private static List<Object> array(JsonParser parser, Place within) {
        List<Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            values.add(value(parser, new Place(within, null, values.size())));
        }
        return values;
    }

    private static Object value(JsonParser parser, Place place) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> object(parser, place);
            case START_ARRAY -> array(parser, place);
            case VALUE_STRING -> parser.getString();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> NULL;
            case VALUE_NUMBER_INT -> wholeNumber(parser);
            default -> number(parser.getDoubleValue());
        };
    }

    /** Turns {@code 5.0} and {@code 5e0} into 5, because some libraries write whole numbers like that. */
    private static Object number(double value) {
        return value == Math.rint(value) && Math.abs(value) <= EXACT ? (Object) (long) value : (Object) value;
    }

    private static Object wholeNumber(JsonParser parser) {
        if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            return parser.getDoubleValue();
        }
        return parser.getLongValue();
    }

    private static String text(byte[] body) {
        try {
            return SavedText.decode(body);
        } catch (IllegalArgumentException e) {
            throw bad("the body " + e.getMessage());
        }
    }

    private static String position(JacksonException e) {
        return e.getLocation() == null
                ? ""
                : " at line " + e.getLocation().getLineNr() + ", column "
                        + e.getLocation().getColumnNr();
    }

    private static ProblemException bad(String detail) {
        return new ProblemException(Problem.badField("body", detail));
    }
}
