package io.lockservice.api.codec;

import io.lockservice.api.Name;
import io.lockservice.api.ProblemException;
import io.lockservice.wire.WireException;
import io.lockservice.wire.WireReader;
import io.lockservice.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes fields of general types: names, lists, maps, optional values. */
public final class Fields {
    /** Maximum initial capacity of a list, so that a damaged count cannot allocate much memory. */
    private static final int MAX_INITIAL_CAPACITY = 64;

    private Fields() {}

    /** The exception for a tag that this version does not know. */
    public static WireException unknown(String what, int tag) {
        return new WireException("unknown " + what + ": " + tag);
    }

    /** Reads the format byte. Throws if it is not {@code expectedFormat}. */
    public static void expectFormat(WireReader in, int expectedFormat) {
        int format = in.tag();
        if (format != expectedFormat) {
            throw new WireException("format " + format + " is not the known format " + expectedFormat);
        }
    }

    /** Writes a name. */
    public static void name(WireWriter out, Name name) {
        out.text(name.path());
    }

    /** Reads a node name, without checking which cell it belongs to. Throws if the name is not valid. */
    public static Name name(WireReader in) {
        try {
            return Name.inAnyCell(in.text());
        } catch (ProblemException e) {
            throw new WireException("not a name: " + e.problem().detail());
        }
    }

    /** Writes the number of elements, then the elements. */
    public static <T> void list(WireWriter out, List<T> list, BiConsumer<WireWriter, T> element) {
        out.number(list.size());
        for (int i = 0; i < list.size(); i++) {
            element.accept(out, list.get(i));
        }
    }

    /** Reads what {@link #list(WireWriter, List, BiConsumer)} has written. */
    public static <T> List<T> list(WireReader in, Function<WireReader, T> element) {
        int count = in.count();
        if (count == 0) {
            return List.of();
        }
        List<T> list = new ArrayList<>(Math.min(count, MAX_INITIAL_CAPACITY));
        for (int i = 0; i < count; i++) {
            list.add(element.apply(in));
        }
        return List.copyOf(list);
    }

    /** Writes the number of entries, then the keys and values in the map's order. */
    public static void map(WireWriter out, Map<String, String> map) {
        out.number(map.size());
        map.forEach((key, value) -> out.text(key).text(value));
    }

    /** Reads what {@link #map(WireWriter, Map)} has written; keeps the order. */
    public static Map<String, String> map(WireReader in) {
        int count = in.count();
        Map<String, String> map = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            if (map.put(in.text(), in.text()) != null) {
                throw new WireException("a key twice in one map");
            }
        }
        return Collections.unmodifiableMap(map);
    }

    /** Writes a presence byte, then the value unless it is null. */
    public static <T> void optional(WireWriter out, @Nullable T value, BiConsumer<WireWriter, T> field) {
        out.bool(value != null);
        if (value != null) {
            field.accept(out, value);
        }
    }

    /** Reads what {@link #optional(WireWriter, Object, BiConsumer)} has written. */
    public static <T> @Nullable T optional(WireReader in, Function<WireReader, T> field) {
        return in.bool() ? field.apply(in) : null;
    }
}
