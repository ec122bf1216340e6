package io.lockservice.server.http.request;

import io.lockservice.text.Characters;
import io.vertx.core.MultiMap;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The values of a request's {@linkplain Header known headers}. The transport resolves each name once, so that a lookup is an array access.
 * Not thread-safe.
 */
public final class Headers {
    private static final Header[] ALL = Header.values();
    private static final int MAX_VISIBLE_CHARS = 64;

    private final Map<Header, String> values = new EnumMap<>(Header.class);

    /** The headers that had several lines although they allow only one. */
    private final Set<Header> repeated = EnumSet.noneOf(Header.class);

    /** Collects the known headers among {@code lines}. */
    public static Headers of(MultiMap lines) {
        Headers headers = new Headers();
        lines.forEach((name, value) -> {
            Header header = Header.named(name);
            if (header != null) {
                headers.add(header, value);
            }
        });
        for (Header header : Header.LISTS) {
            if (headers.repeated.remove(header)) {
                headers.values.put(header, String.join(",", lines.getAll(header.toString())));
            }
        }
        return headers;
    }

    /** Adds one line. Returns false if it repeats a header. A sequencer may be repeated with the same value. */
    public boolean add(Header header, String value) {
        String earlier = get(header);
        if (earlier == null || (header == Header.SEQUENCER && earlier.equals(value))) {
            values.put(header, value);
            return true;
        }
        repeated.add(header);
        return false;
    }

    /** Adds all lines of {@code others}. Returns the first header that this repeats, or null. */
    public @Nullable Header addAll(Headers others) {
        for (Header header : ALL) {
            String value = others.get(header);
            if (value != null && !add(header, value)) {
                return header;
            }
        }
        return null;
    }

    /** Returns the total length of the values. */
    public int length() {
        int length = 0;
        for (String value : values.values()) {
            length += value.length();
        }
        return length;
    }

    /** Returns the first value of a header, all values of a list, or null if the header is missing. */
    public @Nullable String get(Header header) {
        return values.get(header);
    }

    /** Returns whether a header that allows only one line had several. */
    public boolean isRepeated(Header header) {
        return repeated.contains(header);
    }

    /** Same as {@link #get}, but throws a bad request if the header {@linkplain #isRepeated is repeated}. */
    public @Nullable String single(Header header) {
        if (isRepeated(header)) {
            throw header.refusal("header " + header + " is given twice; give it once");
        }
        return get(header);
    }

    /** Same as {@link #single}, for a header of 1 to 64 visible ASCII characters. */
    public @Nullable String visible(Header header) {
        String value = single(header);
        if (value != null && (value.length() > MAX_VISIBLE_CHARS || !Characters.areAll(value, '!', '~'))) {
            throw header.refusal("header " + header + " must be 1 to 64 visible ASCII characters");
        }
        return value;
    }
}
