package io.lockservice.server.checks;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** When each item is due. Not thread-safe. */
final class Schedule<T> {
    private final NavigableSet<Turn<T>> turns = new TreeSet<>((one, other) ->
            one.nanos == other.nanos ? Long.compare(one.number, other.number) : Long.signum(one.nanos - other.nanos));
    private final Map<T, Turn<T>> byItem = new HashMap<>();
    private long added;

    private record Turn<T>(T item, long nanos, long number) {}

    /** Replaces the time of an item. */
    void put(T item, long nanos) {
        remove(item);
        Turn<T> turn = new Turn<>(item, nanos, added++);
        byItem.put(item, turn);
        turns.add(turn);
    }

    void remove(T item) {
        Turn<T> turn = byItem.remove(item);
        if (turn != null) {
            turns.remove(turn);
        }
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }

    /** Takes the item that has been due longest, or returns null if none is due. */
    @Nullable
    T takeDue(long nowNanos) {
        if (turns.isEmpty() || turns.first().nanos - nowNanos > 0) {
            return null;
        }
        T due = turns.first().item;
        remove(due);
        return due;
    }
}
