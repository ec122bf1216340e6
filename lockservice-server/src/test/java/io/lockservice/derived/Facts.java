package io.lockservice.derived;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists by a key that names a source and a subject, such as {@code dns web}. An empty list is the same as none. */
abstract class Facts {
    /** The gauges that have the value of a field of {@code /v1/cell}, by that field. */
    static final Map<String, String> GAUGES = Map.of(
            "nodes", "lockservice_nodes",
            "sessions", "lockservice_sessions",
            "locks", "lockservice_locks",
            "revision", "lockservice_revision",
            "epoch", "lockservice_epoch");

    private final Map<String, String> facts = new TreeMap<>();

    final Map<String, String> facts() {
        return facts;
    }

    final void put(String key, Stream<?> entries) {
        List<String> sorted = entries.map(String::valueOf).sorted().toList();
        if (!sorted.isEmpty()) {
            facts.put(key, sorted.toString());
        }
    }
}
