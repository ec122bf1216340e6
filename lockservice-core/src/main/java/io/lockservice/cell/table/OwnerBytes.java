package io.lockservice.cell.table;

import java.util.HashMap;
import java.util.Map;

/** The part of a table's heap that each {@link io.lockservice.api.SessionOwner} is charged. Anonymous callers are charged nothing. */
final class OwnerBytes {
    /** Only looked up, never iterated. */
    private final Map<String, Long> bytes = new HashMap<>();

    void add(String owner, long more) {
        if (more != 0 && !owner.isEmpty()) {
            bytes.merge(owner, more, (had, added) -> had + added == 0 ? null : had + added);
        }
    }

    long of(String owner) {
        return bytes.getOrDefault(owner, 0L);
    }
}
