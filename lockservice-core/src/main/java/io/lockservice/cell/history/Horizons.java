package io.lockservice.cell.history;

import io.lockservice.api.Name;
import io.lockservice.cell.table.Namespace;
import io.lockservice.cell.table.Node;
import io.lockservice.cell.table.ObjectSizes;
import io.lockservice.cell.table.Table;
import io.lockservice.check.Check;
import io.lockservice.request.NameRange;
import io.lockservice.wire.Hash64;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far back the history is complete. A name without versions has not changed since its horizon. Without this table, a rollback could not
 * tell such a name from a deleted file whose versions are gone. Only a name with a node or with versions has an entry, so the table cannot outgrow those.
 */
public final class Horizons implements Table {
    private final Namespace namespace;
    private final PastVersions versions;
    private final HistoryScope scope;
    private final TreeMap<Name, Horizon> entries = new TreeMap<>();
    private long sum;
    private long heapBytes;

    /**
     * What is not known below one node.
     *
     * @param began when the history began for all that is at and below the node
     * @param lost the newest change that was forgotten, of a child or below a child that is forgotten too
     * @param lostName the name of that change
     * @param lostAcl who could read that name then; null for everybody
     */
    public record Horizon(
            Name node,
            RevisionAndTime began,
            RevisionAndTime lost,
            Name lostName,
            @Nullable String lostAcl) {
        long hash() {
            return new Hash64()
                    .add(node.path())
                    .add(began.revision())
                    .add(began.timeMs())
                    .add(lost.revision())
                    .add(lost.timeMs())
                    .add(lostName.path())
                    .add(Objects.requireNonNullElse(lostAcl, "/"))
                    .value();
        }
    }

    Horizons(Namespace namespace, PastVersions versions, HistoryScope scope) {
        this.scope = scope;
        this.namespace = namespace;
        this.versions = versions;
    }

    /** Adds or replaces an entry. */
    public void put(Horizon horizon) {
        scope.add(horizon.node());
        count(entries.put(horizon.node(), horizon), -1);
        count(horizon, 1);
    }

    private void count(@Nullable Horizon horizon, int sign) {
        if (horizon != null) {
            sum += sign * horizon.hash();
            heapBytes += sign
                    * (140L
                            + ObjectSizes.of(horizon.node())
                            + ObjectSizes.of(horizon.lostName())
                            + ObjectSizes.of(horizon.lostAcl()));
        }
    }

    private boolean isKnown(Name name) {
        return namespace.find(name) != null || !versions.of(name).isEmpty();
    }

    private Horizon at(Name node) {
        Horizon found = entries.get(node);
        return found == null ? new Horizon(node, RevisionAndTime.START, RevisionAndTime.START, node, null) : found;
    }

    /** The history at and below {@code name} has no changes before {@code mark}. */
    void begin(Name name, RevisionAndTime mark) {
        if (!isKnown(name)) {
            lose(name, mark, null);
        } else {
            Horizon old = at(name);
            put(new Horizon(name, old.began().max(mark), old.lost(), old.lostName(), old.lostAcl()));
        }
    }

    /** The last change of {@code name}, which was at {@code mark}, is forgotten. */
    void lose(Name name, RevisionAndTime mark, @Nullable String readAcl) {
        lose(name, mark, name, readAcl);
    }

    private void lose(Name place, RevisionAndTime mark, Name name, @Nullable String readAcl) {
        Name above = place;
        do {
            above = Check.present(above.parent(), "the root never changes or goes");
        } while (!isKnown(above));
        Horizon old = at(above);
        RevisionAndTime lost = old.lost().max(mark);
        put(
                mark.revision() >= old.lost().revision()
                        ? new Horizon(above, old.began(), lost, name, readAcl)
                        : new Horizon(above, old.began(), lost, old.lostName(), old.lostAcl()));
    }

    /** Passes the entry of a name on to the nearest name above, if the name has neither a node nor versions any more. */
    void removed(Name name, @Nullable String readAcl) {
        Horizon gone = entries.containsKey(name) && !isKnown(name) ? entries.remove(name) : null;
        if (gone != null) {
            count(gone, -1);
            lose(name, gone.began(), name, readAcl);
            lose(name, gone.lost(), gone.lostName(), gone.lostAcl());
        }
    }

    /** What was forgotten of the deletion of {@code top} while it ran, from the revision {@code first} on, has happened at its end. */
    void postpone(Name top, long first, RevisionAndTime end) {
        Stream.concat(within(top), above(top).filter(each -> top.isAbove(each.lostName())))
                .filter(each -> each.lost().revision() >= first)
                .toList()
                .forEach(old ->
                        put(new Horizon(old.node(), old.began(), old.lost().max(end), old.lostName(), old.lostAcl())));
    }

    /** When the history of {@code name} began. Entries above its {@code rule} are of other rules. */
    RevisionAndTime began(Name name, Name rule) {
        Name above = name.parent();
        RevisionAndTime own = at(name).began();
        return above == null || name.equals(rule) ? own : own.max(began(above, rule));
    }

    /** The newest change of a child of {@code directory} that may be forgotten. What was lost above it since it is known is of other names. */
    RevisionAndTime lostIn(@Nullable Name directory) {
        if (directory == null) {
            return RevisionAndTime.START;
        }
        RevisionAndTime inherited = lostIn(directory.parent());
        Node node = namespace.find(directory);
        if (node != null) {
            inherited = inherited.min(
                    new RevisionAndTime(node.instance(), node.stamp().createdAt()));
        }
        List<PastVersion> own = versions.of(directory);
        if (!own.isEmpty()) {
            inherited = inherited.min(own.getFirst().version().since());
        }
        return at(directory).lost().max(inherited);
    }

    /** The entries at and below a name. */
    public Stream<Horizon> within(Name top) {
        return Stream.concat(Stream.of(top), NameRange.below(top).within(entries.navigableKeySet()).stream())
                .map(this::at);
    }

    /** The entries above a name, the nearest first. */
    public Stream<Horizon> above(Name name) {
        return Stream.iterate(name.parent(), Objects::nonNull, Name::parent).map(this::at);
    }

    /** All entries, in name order. */
    public List<Horizon> all() {
        return List.copyOf(entries.values());
    }

    @Override
    public long sum() {
        return sum;
    }

    @Override
    public long recomputedSum() {
        return entries.values().stream().mapToLong(Horizon::hash).sum();
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }
}
