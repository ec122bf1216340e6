package io.lockservice.cell.table;

import io.lockservice.api.Name;
import io.lockservice.request.Span;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a session has. Derived from the nodes.
 *
 * @param held nodes whose lock it holds
 * @param waiting nodes whose lock it waits for
 * @param ephemerals nodes that it owns
 */
public record Belongings(TreeSet<Name> held, TreeSet<Name> waiting, TreeSet<Name> ephemerals) {
    public static Belongings none() {
        return new Belongings(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    /** The three sets. */
    public List<TreeSet<Name>> all() {
        return List.of(held, waiting, ephemerals);
    }

    public boolean has(Name name) {
        return held.contains(name) || waiting.contains(name) || ephemerals.contains(name);
    }

    public boolean hasAnyIn(Span span) {
        return span.coversAny(held) || span.coversAny(waiting) || span.coversAny(ephemerals);
    }

    /** The last name in name order; empty if the session has nothing. */
    public Optional<Name> last() {
        return all().stream()
                .filter(names -> !names.isEmpty())
                .map(TreeSet::last)
                .max(Comparator.naturalOrder());
    }

    /** Moves all that the session has at {@code name} to {@code other}. */
    public void move(Name name, Belongings other) {
        move(name, held, other.held);
        move(name, waiting, other.waiting);
        move(name, ephemerals, other.ephemerals);
    }

    private static void move(Name name, Set<Name> from, Set<Name> to) {
        if (from.remove(name)) {
            to.add(name);
        }
    }

    public boolean hasOrAwaitsLock(Name name) {
        return held.contains(name) || waiting.contains(name);
    }
}
