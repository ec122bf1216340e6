package io.lockservice.server.http.request;

import io.lockservice.api.PercentText;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemException;
import io.lockservice.replica.Input;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters of a request. A resource reads the parameters that it knows and then calls {@link #finish},
 * which refuses all others. {@code +} means a space, because URL libraries write it that way. Not thread-safe.
 */
public final class Query {
    /** The largest page size, and the default. */
    public static final int MAX_LIMIT = 1000;

    /** The longest duration in a query: one day, in milliseconds. */
    public static final long MAX_DURATION_MS = 86_400_000;

    /** The parameters that no resource has read yet, in the client's order. */
    private final List<Parameter> left = new ArrayList<>(2);

    private final List<String> known = new ArrayList<>(4);
    private boolean stale;

    private record Parameter(String name, String value) {}

    private Query() {}

    /**
     * Parses the part after the {@code ?}. Throws a bad request if a parameter is not encoded correctly.
     */
    public static Query parse(@Nullable String raw) {
        Query query = new Query();
        for (int from = 0; raw != null && from < raw.length(); ) {
            int next = raw.indexOf('&', from);
            int to = next < 0 ? raw.length() : next;
            if (to > from) {
                int equals = raw.indexOf('=', from, to);
                String name = decode("query", raw.substring(from, equals < 0 ? to : equals));
                query.left.add(new Parameter(name, equals < 0 ? "" : decode(name, raw.substring(equals + 1, to))));
            }
            from = to + 1;
        }
        return query;
    }

    /** The parameter as text, or null if it is missing. Throws a bad request if it is repeated. */
    public @Nullable String text(String name) {
        List<String> values = take(name);
        if (values.size() > 1) {
            throw bad(name, "query parameter '" + name + "' is given twice; give it once");
        }
        return values.isEmpty() ? null : values.getFirst();
    }

    /** The values of a filter that can be repeated. Refuses an empty one, which would select nothing by mistake. */
    public List<String> filters(String name) {
        List<String> values = take(name);
        if (values.contains("")) {
            throw bad(name, name + " is empty; give a value, or leave it out");
        }
        return values.size() > 1 ? values.stream().distinct().toList() : values;
    }

    private List<String> take(String name) {
        known.add(name);
        List<String> values = List.of();
        for (int i = 0; i < left.size(); i++) {
            if (left.get(i).name().equals(name)) {
                values = values.isEmpty() ? new ArrayList<>(1) : values;
                values.add(left.get(i).value());
            }
        }
        if (!values.isEmpty()) {
            left.removeIf(each -> each.name().equals(name));
        }
        return values;
    }

    /** A parameter that is {@code true} or {@code false}. False if it is missing. */
    public boolean flag(String name) {
        return Boolean.TRUE.equals(optionalFlag(name));
    }

    /** A parameter that is {@code true} or {@code false}. Null if it is missing. */
    public @Nullable Boolean optionalFlag(String name) {
        String value = text(name);
        if (value == null) {
            return null;
        }
        if (value.equals("true") || value.equals("false")) {
            return Boolean.valueOf(value);
        }
        throw bad(name, name + " must be true or false");
    }

    /** A whole number from {@code min} to {@code max}, or {@code missing} if there is no such parameter. */
    public long number(String name, long missing, long min, long max) {
        String value = text(name);
        return value == null ? missing : Numbers.parse(value, name, min, max);
    }

    /** The positive whole numbers of a parameter that may be given up to {@code most} times. */
    public List<Long> numbers(String name, int most) {
        List<String> values = take(name);
        if (values.isEmpty()) {
            return List.of();
        } else if (values.size() > most) {
            throw bad(name, name + " is given more than " + most + " times; send several requests");
        }
        return values.stream()
                .map(each -> Numbers.parse(each, name, 1, Long.MAX_VALUE))
                .toList();
    }

    /** The parameter {@code principal}, or null if it is missing. */
    public @Nullable String principal() {
        String principal = text("principal");
        if (principal != null && principal.isBlank()) {
            throw bad("principal", "principal is a name, as in the file of an ACL; give one, or leave it out");
        }
        return principal;
    }

    /** The requested page size. */
    public int limit() {
        return (int) number("limit", MAX_LIMIT, 1, MAX_LIMIT);
    }

    /** The key after which the page begins, or an empty text for the first page. */
    public String after() {
        String value = text("after");
        return value == null ? "" : Cursor.decode(value);
    }

    /** The maximum staleness of a read, from {@code consistency} and {@code maxStaleMs}. See {@link Input.Called}. */
    public long maxStaleMs() {
        String consistency = text("consistency");
        stale = "stale".equals(consistency);
        if (consistency != null && !stale && !consistency.equals("linearizable")) {
            throw bad("consistency", "consistency must be linearizable or stale");
        }
        long maxStaleMs = number("maxStaleMs", Long.MAX_VALUE, 0, MAX_DURATION_MS);
        if (!stale && maxStaleMs != Long.MAX_VALUE) {
            throw bad("maxStaleMs", "maxStaleMs needs consistency=stale");
        }
        return stale ? maxStaleMs : Input.Called.LINEARIZABLE;
    }

    /** Reads {@link #maxStaleMs} as the last parameter, and calls {@link #finish}. */
    public long finishWithMaxStaleMs() {
        long maxStaleMs = maxStaleMs();
        finish();
        return maxStaleMs;
    }

    /** Whether the resource has looked for {@code consistency}, and so can read without a leader. */
    public boolean offersStale() {
        return known.contains("consistency");
    }

    /** Whether {@link #maxStaleMs} has found that the caller wants a stale read. */
    public boolean isStale() {
        return stale;
    }

    /** Refuses parameters that the resource has not read. */
    public void finish() {
        if (left.isEmpty()) {
            return;
        }
        String name = left.getFirst().name();
        String allowed = known.isEmpty() ? "this request has none" : "known here: " + String.join(", ", known);
        throw bad(name, "unknown query parameter '" + name + "'; " + allowed);
    }

    private static String decode(String field, String text) {
        try {
            return PercentText.decode(text.replace('+', ' '));
        } catch (ProblemException e) {
            throw bad(field, "a query is percent-encoded UTF-8");
        }
    }

    private static ProblemException bad(String field, String detail) {
        return new ProblemException(Problem.badField(field, detail));
    }
}
