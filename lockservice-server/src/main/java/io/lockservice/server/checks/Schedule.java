package io.lockservice.server.checks;

import io.lockservice.api.Name;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** When each instance is checked next. Not thread-safe. */
final class Schedule {
    private static final Comparator<Turn> EARLIEST = (one, other) ->
            one.nanos == other.nanos ? one.name.compareTo(other.name) : Long.signum(one.nanos - other.nanos);

    private final NavigableSet<Turn> turns = new TreeSet<>(EARLIEST);
    private final Map<Name, Turn> byName = new HashMap<>();

    private record Turn(Name name, long nanos) {}

    /** Replaces the time of the instance's next check. */
    void put(Name instance, long nanos) {
        remove(instance);
        Turn turn = new Turn(instance, nanos);
        byName.put(instance, turn);
        turns.add(turn);
    }

    void remove(Name instance) {
        Turn turn = byName.remove(instance);
        if (turn != null) {
            turns.remove(turn);
        }
    }

    /** Takes the instance that has been due longest, or returns null if none is due. */
    @Nullable
    Name takeDue(long nowNanos) {
        if (turns.isEmpty() || turns.first().nanos - nowNanos > 0) {
            return null;
        }
        Name due = turns.first().name;
        remove(due);
        return due;
    }
}
