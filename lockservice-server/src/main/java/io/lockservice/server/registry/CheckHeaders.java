package io.lockservice.server.registry;

import io.lockservice.api.Content;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The content of an {@code InstanceMark.HEADERS}: the headers that a check sends, which may be secrets.
 *
 * @param target where they may go. So nobody gets them by registering the same id with another address
 * @param values by their names
 */
public record CheckHeaders(String target, Map<String, String> values) {
    /** The most headers of a check. */
    public static final int MAX = 16;

    /** The longest name, in characters. */
    public static final int MAX_NAME_CHARS = 64;

    /** The longest value, in characters. */
    public static final int MAX_VALUE_CHARS = 4_096;

    private static final Pattern NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");
    private static final Pattern VALUE = Pattern.compile("[ -~]*");

    /** These would change how the request is framed, or make it another one. */
    private static final Set<String> RESERVED = Set.of(
            "connection",
            "content-length",
            "expect",
            "http2-settings",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** The headers for the check of {@code instance}. */
    public static CheckHeaders of(ServiceInstance instance, Map<String, String> values) {
        return new CheckHeaders(instance.checkTarget(), values);
    }

    /** Leaves out what a check may not send, because clients can write anything into the file. */
    static CheckHeaders of(Content content) {
        JsonNode json = FileJson.read(content);
        Map<String, String> values = new LinkedHashMap<>();
        json.path("headers").properties().stream()
                .filter(each -> problem(each.getKey(), FileJson.text(each.getValue())) == null)
                .limit(MAX)
                .forEach(each -> values.put(each.getKey(), FileJson.text(each.getValue())));
        return new CheckHeaders(FileJson.text(json.path("target")), Collections.unmodifiableMap(values));
    }

    /** Why a check cannot send this header, or null if it can. Never quotes the value. */
    public static @Nullable String problem(String name, String value) {
        if (name.length() > MAX_NAME_CHARS || !NAME.matcher(name).matches()) {
            return "the name of a header has only letters, digits and signs such as -, without a colon or a space";
        } else if (RESERVED.contains(name.toLowerCase(Locale.ROOT))) {
            return "the cell sets the header " + name + " itself; leave it out";
        }
        return value.length() <= MAX_VALUE_CHARS && VALUE.matcher(value).matches()
                ? null
                : "the value of " + name + " must be printable ASCII, without a line break";
    }

    /** The content of the mark. Equal headers have equal bytes. */
    public Content toContent() {
        return FileJson.write(json -> {
            json.writeStringProperty("target", target);
            json.writeObjectPropertyStart("headers");
            for (Map.Entry<String, String> each : values.entrySet()) {
                json.writeStringProperty(each.getKey(), each.getValue());
            }
            json.writeEndObject();
        });
    }

    /** Leaves out the values, which must not get into a log. */
    @Override
    public String toString() {
        return values.keySet() + " for " + target;
    }
}
