package io.lockservice.client.transport;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a request, in the order in which they were added. This class is immutable. It is a linked list, so a
 * copy with one more header shares all earlier ones. Names are case-sensitive, except in {@link #getIgnoringCase}.
 *
 * @hidden
 */
public final class Headers extends AbstractMap<String, String> {
    /** No headers. */
    public static final Headers NONE = new Headers(null, "", "");

    /** The headers before the last one. It is null only in {@link #NONE}. */
    private final @Nullable Headers earlier;

    private final String name;
    private final String value;

    private Headers(@Nullable Headers earlier, String name, String value) {
        this.earlier = earlier;
        this.name = name;
        this.value = value;
    }

    /** Returns the headers of this map. */
    public static Headers of(Map<String, String> headers) {
        if (headers instanceof Headers same) {
            return same;
        }
        Headers all = NONE;
        for (Map.Entry<String, String> each : headers.entrySet()) {
            all = all.with(each.getKey(), each.getValue());
        }
        return all;
    }

    /** Returns a copy with this header, which replaces one with the same name. */
    public Headers with(String header, String text) {
        return new Headers(containsKey(header) ? without(header) : this, header, text);
    }

    private Headers without(String header) {
        return earlier == null
                ? this
                : name.equals(header) ? earlier : new Headers(earlier.without(header), name, value);
    }

    @Override
    public @Nullable String get(@Nullable Object header) {
        for (Headers each = this; each.earlier != null; each = each.earlier) {
            if (each.name.equals(header)) {
                return each.value;
            }
        }
        return null;
    }

    /** Returns the value of the last header with this name in any spelling, or null if there is none. */
    public @Nullable String getIgnoringCase(String header) {
        for (Headers each = this; each.earlier != null; each = each.earlier) {
            if (each.name.equalsIgnoreCase(header)) {
                return each.value;
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object header) {
        return get(header) != null;
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super String> action) {
        if (earlier != null) {
            earlier.forEach(action);
            action.accept(name, value);
        }
    }

    /** Returns the sum of what {@code measure} returns for the name and the value of each header. */
    public int sum(ToIntBiFunction<String, String> measure) {
        int sum = 0;
        for (Headers each = this; each.earlier != null; each = each.earlier) {
            sum += measure.applyAsInt(each.name, each.value);
        }
        return sum;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
        Map<String, String> all = new LinkedHashMap<>();
        forEach(all::put);
        return Collections.unmodifiableMap(all).entrySet();
    }
}
