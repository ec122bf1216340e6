package io.lockservice.server.http.json;

import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.text.WholeNumber;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a JSON object in a request, read strictly: {@link #finish} refuses all fields that were not read.
 * {@code null} counts as a missing field. Numbers and booleans may be in quotes. Each method throws a bad request that
 * names the field if its value is invalid. Not thread-safe.
 */
public final class JsonFields {
    private final Map<String, Object> left;
    private final String path;
    private final List<String> known = new ArrayList<>(8);

    private JsonFields(Map<String, Object> left, String path) {
        this.left = left;
        this.path = path;
    }

    /** Parses a body. A missing one counts as an object without fields. */
    public static JsonFields parse(byte[] body) {
        Map<String, Object> fields = fieldsOf(body);
        return new JsonFields(fields == null ? Map.of() : fields, "");
    }

    /** Parses a body, and refuses a missing one. */
    public static JsonFields parseRequired(byte[] body) {
        Map<String, Object> fields = fieldsOf(body);
        if (fields == null) {
            throw new ProblemException(Problem.badField(
                    "body", "the body is " + (body.length == 0 ? "empty" : "null") + "; send a JSON object"));
        }
        return new JsonFields(fields, "");
    }

    /** Returns null if the body is missing. Generated clients in Go send {@code null} for that. */
    private static @Nullable Map<String, Object> fieldsOf(byte[] body) {
        return body.length == 0 ? null : JsonSyntax.object(body);
    }

    /** Text of at most {@code maxChars} characters, or null if the field is missing. */
    public @Nullable String text(String name, int maxChars) {
        Object value = take(name);
        return value == null ? null : checkedText(name, value, maxChars);
    }

    /** Same as {@link #text}, for a required field. */
    public String requiredText(String name, int maxChars) {
        String value = text(name, maxChars);
        if (value == null) {
            throw bad(name, name + " is missing");
        }
        return value;
    }

    /** A whole number from {@code min} to {@code max}, or {@code missing} if the field is missing. */
    public long number(String name, long missing, long min, long max) {
        return number(name, missing, min, max, "");
    }

    /** The same, but the refusal of a number above {@code max} ends with {@code adviceIfLarger}. */
    public long number(String name, long missing, long min, long max, String adviceIfLarger) {
        Object value = take(name);
        if (value == null) {
            return missing;
        }
        if (value instanceof Long whole && whole >= min && whole <= max) {
            return whole;
        }
        String allowed = name + " must be a whole number from " + min + " to " + max;
        Object number = value instanceof String text ? numberIn(text, name, allowed) : value;
        if (number instanceof Long quoted && quoted >= min && quoted <= max) {
            return quoted;
        }
        boolean isLarger = number instanceof Number given && given.doubleValue() > max;
        throw bad(name, isLarger ? allowed + adviceIfLarger : allowed);
    }

    /**
     * Parses a number in quotes, as templates and spreadsheets write it. A number that does not fit into a long stays a
     * {@link BigInteger}, which the caller refuses as out of range.
     */
    private Object numberIn(String text, String name, String allowed) {
        try {
            BigInteger number = WholeNumber.parse(text);
            return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
        } catch (NumberFormatException e) {
            throw bad(name, allowed + ": the text there " + e.getMessage());
        }
    }

    /** A whole number from {@code min} to {@code max}, or null if the field is missing. */
    public @Nullable Long optionalNumber(String name, long min, long max) {
        boolean given = has(name);
        long number = number(name, min, min, max);
        return given ? number : null;
    }

    /** A boolean. False if the field is missing. */
    public boolean flag(String name) {
        Object value = take(name);
        if (value == null) {
            return false;
        }
        String flag = String.valueOf(value);
        if (flag.equalsIgnoreCase("true") || flag.equalsIgnoreCase("false")) {
            return Boolean.parseBoolean(flag);
        }
        throw bad(name, name + " must be true or false");
    }

    /** One of {@code choices} by its label, or the first one if the field is missing. */
    @SafeVarargs
    public final <T> T choice(String name, Function<T, String> label, T... choices) {
        Object value = take(name);
        if (value == null) {
            return choices[0];
        }
        for (T choice : choices) {
            if (label.apply(choice).equals(value)) {
                return choice;
            }
        }
        List<String> labels = new ArrayList<>();
        for (T choice : choices) {
            labels.add(label.apply(choice));
        }
        throw notOneOf(name, labels);
    }

    /**
     * An array of labels, as the matching {@code choices} in the client's order. Refuses repeated ones. Empty if the
     * field is missing.
     */
    @SafeVarargs
    public final <T> List<T> choices(String name, Function<T, String> label, T... choices) {
        Object value = take(name);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof List<?> list)) {
            throw bad(name, name + " must be an array");
        }
        Map<String, T> byLabel = new LinkedHashMap<>();
        for (T choice : choices) {
            byLabel.put(label.apply(choice), choice);
        }
        List<T> chosen = new ArrayList<>();
        for (Object each : list) {
            T choice = chosen(name + "[" + chosen.size() + "]", each, byLabel);
            if (chosen.contains(choice)) {
                throw bad(name, name + " has \"" + label.apply(choice) + "\" twice; give it once");
            }
            chosen.add(choice);
        }
        return Collections.unmodifiableList(chosen);
    }

    private <T> T chosen(String name, Object value, Map<String, T> byLabel) {
        T choice = value instanceof String label ? byLabel.get(label) : null;
        if (choice == null) {
            throw notOneOf(name, byLabel.keySet());
        }
        return choice;
    }

    private ProblemException notOneOf(String name, Collection<String> labels) {
        return bad(name, name + " must be one of \"" + String.join("\", \"", labels) + '"');
    }

    /** An object, or null if the field is missing. The caller must {@linkplain #finish finish} it. */
    public @Nullable JsonFields object(String name) {
        Object value = take(name);
        if (value == null) {
            return null;
        }
        if (!(value instanceof Map<?, ?> object)) {
            throw bad(name, name + " must be an object");
        }
        return within(object, name);
    }

    private JsonFields within(Map<?, ?> object, String at) {
        Map<String, Object> fields = new LinkedHashMap<>();
        object.forEach((key, field) -> fields.put(String.valueOf(key), field));
        return new JsonFields(fields, path + at + ".");
    }

    /** An object whose values are all text, in the client's order. Empty if the field is missing. */
    public Map<String, String> texts(String name, int maxEntries, int maxKeyChars, int maxValueChars) {
        Object value = take(name);
        if (value == null) {
            return Map.of();
        }
        if (!(value instanceof Map<?, ?> object)) {
            throw bad(name, name + " must be an object");
        }
        if (object.size() > maxEntries) {
            throw bad(name, name + " must have at most " + maxEntries + " entries");
        }
        Map<String, String> texts = new LinkedHashMap<>();
        object.forEach((key, each) -> {
            String path = name + "." + key;
            String checkedKey = checkedText(path, key, maxKeyChars);
            texts.put(checkedKey, checkedText(path, each, maxValueChars));
        });
        return Collections.unmodifiableMap(texts);
    }

    /** An array of at most {@code most} strings. Empty if the field is missing. */
    public List<String> textList(String name, int most, int maxChars) {
        Object value = take(name);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof List<?> list)) {
            throw bad(name, name + " must be an array of strings");
        }
        if (list.size() > most) {
            throw bad(name, name + " must have at most " + most + " elements");
        }
        List<String> texts = new ArrayList<>(list.size());
        for (Object each : list) {
            texts.add(checkedText(name + "[" + texts.size() + "]", each, maxChars));
        }
        return Collections.unmodifiableList(texts);
    }

    /**
     * An array of at most {@code most} objects. Empty if the field is missing. The caller must
     * {@linkplain #finish finish} each of them.
     */
    public List<JsonFields> objects(String name, int most) {
        Object value = take(name);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof List<?> list)) {
            throw bad(name, name + " must be an array of objects");
        }
        if (list.size() > most) {
            throw bad(name, name + " must have at most " + most + " elements");
        }
        List<JsonFields> objects = new ArrayList<>(list.size());
        for (Object each : list) {
            String at = name + "[" + objects.size() + "]";
            if (!(each instanceof Map<?, ?> object)) {
                throw bad(at, at + " must be an object");
            }
            objects.add(within(object, at));
        }
        return Collections.unmodifiableList(objects);
    }

    /** Whether the field is present and not {@code null}. */
    @SuppressWarnings("ReferenceEquality") // NULL is a sentinel.
    public boolean has(String name) {
        Object value = left.get(name);
        return value != null && value != JsonSyntax.NULL;
    }

    /** Bytes in Base64 (RFC 4648, section 4), or null if the field is missing. */
    public byte @Nullable [] base64(String name, int maxChars) {
        String text = text(name, maxChars);
        if (text == null) {
            return null;
        }
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw bad(name, name + " must be Base64");
        }
    }

    /** The path of a field from the top of the body, as problems name it. */
    public String at(String name) {
        return path + name;
    }

    /** A bad request for a field of this object. */
    public ProblemException refusal(String name, String detail) {
        return bad(name, detail);
    }

    /** Refuses fields that were not read. */
    public void finish() {
        if (left.isEmpty()) {
            return;
        }
        String name = left.keySet().iterator().next();
        String allowed = known.isEmpty() ? "this request has none" : "known here: " + String.join(", ", known);
        throw bad(name, "unknown field '" + name + "'; " + allowed);
    }

    @SuppressWarnings("ReferenceEquality") // NULL is a sentinel.
    private @Nullable Object take(String name) {
        known.add(name);
        Object value = left.isEmpty() ? null : left.remove(name);
        return value == JsonSyntax.NULL ? null : value;
    }

    private String checkedText(String path, Object value, int maxChars) {
        if (!(value instanceof String text)) {
            throw bad(path, path + " must be a string");
        }
        if (text.codePointCount(0, text.length()) > maxChars) {
            throw bad(path, path + " must have at most " + maxChars + " characters");
        }
        // JSON allows half a surrogate pair as an escape. It has no UTF-8 form, so no reply could contain it.
        if (text.codePoints().anyMatch(c -> c >= 0xD800 && c <= 0xDFFF)) {
            throw bad(path, path + " has half a surrogate pair");
        }
        return text;
    }

    private ProblemException bad(String field, String detail) {
        return new ProblemException(Problem.badField(path + field, detail));
    }
}
