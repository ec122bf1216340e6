package io.lockservice.cell.table;

import io.lockservice.api.Name;
import io.lockservice.request.NameRange;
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
public record SessionResources(TreeSet<Name> held, TreeSet<Name> waiting, TreeSet<Name> ephemerals) {
    public static SessionResources none() {
        return new SessionResources(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    }

    /** The three sets. */
    public List<TreeSet<Name>> all() {
        return List.of(held, waiting, ephemerals);
    }

    public boolean isEmpty() {
        return held.isEmpty() && waiting.isEmpty() && ephemerals.isEmpty();
    }

    public boolean has(Name name) {
        return held.contains(name) || waiting.contains(name) || ephemerals.contains(name);
    }

    public boolean hasAnyIn(NameRange range) {
        return range.coversAny(held) || range.coversAny(waiting) || range.coversAny(ephemerals);
    }

    /** The last name in name order; empty if the session has nothing. */
    public Optional<Name> last() {
        return all().stream()
                .filter(names -> !names.isEmpty())
                .map(TreeSet::last)
                .max(Comparator.naturalOrder());
    }

    /** Moves all that the session has at {@code name} to {@code other}. */
    public void move(Name name, SessionResources other) {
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
