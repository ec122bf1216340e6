package io.lockservice.cell.table;

import io.lockservice.api.Name;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Names that are in order already, as a set from which a {@link TreeSet} builds its tree without comparing them. */
@SuppressWarnings("JdkObsolete") // TreeSet's constructor takes a SortedSet.
final class AscendingNames extends AbstractSet<Name> implements SortedSet<Name> {
    private final List<Name> names;

    private AscendingNames(List<Name> names) {
        this.names = names;
    }

    static NavigableSet<Name> toTree(List<Name> ascending) {
        return new TreeSet<>(new AscendingNames(ascending));
    }

    @Override
    public Iterator<Name> iterator() {
        return names.iterator();
    }

    @Override
    public int size() {
        return names.size();
    }

    @Override
    public @Nullable Comparator<? super Name> comparator() {
        return null;
    }

    @Override
    public Name first() {
        return names.getFirst();
    }

    @Override
    public Name last() {
        return names.getLast();
    }

    @Override
    public SortedSet<Name> subSet(Name from, Name to) {
        return toTree(names).subSet(from, to);
    }

    @Override
    public SortedSet<Name> headSet(Name to) {
        return toTree(names).headSet(to);
    }

    @Override
    public SortedSet<Name> tailSet(Name from) {
        return toTree(names).tailSet(from);
    }
}
