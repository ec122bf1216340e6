package io.lockservice.collect;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds to lists and maps that usually have at most one entry. Such a collection starts as {@code List.of()} or {@code Map.of()}, and is
 * immutable until it gets its second entry. Pass only an empty collection or an earlier result, and use the result in its place.
 */
public final class SmallCollections {
    private SmallCollections() {}

    /** Appends an entry. */
    public static <T> List<T> with(List<T> list, T entry) {
        if (list.isEmpty()) {
            return List.of(entry);
        }
        List<T> longer = list.size() == 1 ? new ArrayList<>(list) : list;
        longer.add(entry);
        return longer;
    }

    /** Adds or replaces an entry. The map keeps the order in which its keys were first added. */
    public static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
        if (map.isEmpty()) {
            return Map.of(key, value);
        }
        Map<K, V> changed = map.size() == 1 ? new LinkedHashMap<>(map) : map;
        changed.put(key, value);
        return changed;
    }

    /** Appends several entries. */
    public static <T> List<T> withAll(List<T> list, List<T> entries) {
        List<T> longer = list;
        for (T entry : entries) {
            longer = with(longer, entry);
        }
        return longer;
    }
}
