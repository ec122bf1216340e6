package io.lockservice.cell.table;

import io.lockservice.check.Check;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The immutable lists of a lock: its holders, its waiters and its lock-delays. Nearly all are short, and are plain lists. A long one is an
 * instance of this class, in which finding and changing an entry take logarithmic time.
 */
final class IndexedList<T extends IndexedList.Entry> extends AbstractList<T> {
    /** A plain list has at most this many entries. */
    static final int FEW = 16;

    /** The entries by numbers that ascend with their positions. */
    private final @Nullable SortedTree<Long, T> entries;

    private final @Nullable SortedTree<String, Long> numbers;
    private final long nextNumber;
    private final long heapBytes;

    /** What the entries of each owner take. Few owners share a lock, so each change copies the map. */
    private final Map<String, Total> byOwner;

    private record Total(int entries, long heapBytes) {
        @Nullable
        Total plus(Total other) {
            return entries + other.entries == 0
                    ? null
                    : new Total(entries + other.entries, heapBytes + other.heapBytes);
        }
    }

    /** An entry of such a list. */
    interface Entry {
        /** No other entry of the list has the same key. */
        String key();

        /** The {@link io.lockservice.api.SessionOwner} who is charged for the entry. */
        String owner();

        /** The approximate heap use, with the entry's part of a long list. */
        long heapBytes();
    }

    private IndexedList(
            @Nullable SortedTree<Long, T> entries,
            @Nullable SortedTree<String, Long> numbers,
            long nextNumber,
            long heapBytes,
            Map<String, Total> byOwner) {
        this.byOwner = byOwner;
        this.entries = entries;
        this.numbers = numbers;
        this.nextNumber = nextNumber;
        this.heapBytes = heapBytes;
    }

    /** The same entries, in the kind of list that fits their number. */
    static <T extends Entry> List<T> of(List<T> list) {
        if (list.size() <= FEW) {
            return List.copyOf(list);
        } else if (list instanceof IndexedList) {
            return list;
        }
        IndexedList<T> indexed = new IndexedList<>(null, null, 0, 0, Map.of());
        for (T entry : list) {
            indexed = indexed.with(entry);
        }
        return indexed;
    }

    /** The position of the entry with this key, from 0; -1 if there is none. */
    static <T extends Entry> int indexOf(List<T> list, String key) {
        if (list instanceof IndexedList<T> indexed) {
            Long number = SortedTree.find(indexed.numbers, key);
            return number == null ? -1 : SortedTree.countBefore(indexed.entries, number);
        }
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).key().equals(key)) {
                return i;
            }
        }
        return -1;
    }

    static <T extends Entry> @Nullable T find(List<T> list, String key) {
        int index = indexOf(list, key);
        return index < 0 ? null : list.get(index);
    }

    /** The list with {@code entry} in the place of the one with its key, or else at the end. */
    static <T extends Entry> List<T> with(List<T> list, T entry) {
        if (list instanceof IndexedList<T> indexed) {
            return indexed.with(entry);
        } else if (list.isEmpty()) {
            return List.of(entry);
        }
        List<T> changed = new ArrayList<>(list);
        int index = indexOf(list, entry.key());
        if (index < 0) {
            changed.add(entry);
        } else {
            changed.set(index, entry);
        }
        return of(changed);
    }

    private IndexedList<T> with(T entry) {
        Long known = SortedTree.find(numbers, entry.key());
        Long number = known == null ? Long.valueOf(nextNumber) : known;
        long more = entry.heapBytes() - (known == null ? 0 : entryOf(known).heapBytes());
        return new IndexedList<>(
                SortedTree.with(entries, number, entry),
                SortedTree.with(numbers, entry.key(), number),
                nextNumber + 1,
                heapBytes + more,
                charged(entry, known == null ? 1 : 0, more));
    }

    /** The list without the entry with this key. */
    static <T extends Entry> List<T> without(List<T> list, String key) {
        int index = indexOf(list, key);
        if (index < 0) {
            return list;
        } else if (list instanceof IndexedList<T> indexed) {
            return of(indexed.without(key));
        } else if (list.size() == 1) {
            return List.of();
        }
        List<T> shorter = new ArrayList<>(list);
        shorter.remove(index);
        return of(shorter);
    }

    private IndexedList<T> without(String key) {
        Long number = Check.present(SortedTree.find(numbers, key), "the entry was found");
        T gone = entryOf(number);
        return new IndexedList<>(
                SortedTree.without(entries, number),
                SortedTree.without(numbers, key),
                nextNumber,
                heapBytes - gone.heapBytes(),
                charged(gone, -1, -gone.heapBytes()));
    }

    private T entryOf(Long number) {
        return Check.present(SortedTree.find(entries, number), "each number has its entry");
    }

    private Map<String, Total> charged(T entry, int count, long bytes) {
        Map<String, Total> changed = new HashMap<>(byOwner);
        changed.merge(entry.owner(), new Total(count, bytes), Total::plus);
        return changed;
    }

    /** Charges each owner for the difference between two lists, with {@code extraBytes} more for each entry. Returns the sum. */
    static <T extends Entry> long charge(List<T> before, List<T> after, long extraBytes, OwnerBytes owners) {
        if (before == after) {
            return 0;
        }
        chargeBeyond(before, after, -1, extraBytes, owners);
        chargeBeyond(after, before, 1, extraBytes, owners);
        return heapBytes(after) - heapBytes(before) + extraBytes * (after.size() - before.size());
    }

    private static <T extends Entry> void chargeBeyond(
            List<T> list, List<T> other, int sign, long extraBytes, OwnerBytes owners) {
        if (list instanceof IndexedList<T> indexed) {
            indexed.byOwner.forEach(
                    (owner, total) -> owners.add(owner, sign * (total.heapBytes + extraBytes * total.entries)));
            return;
        }
        for (T entry : list) {
            // Most changes keep all entries but one.
            if (other instanceof IndexedList || !other.contains(entry)) {
                owners.add(entry.owner(), sign * (entry.heapBytes() + extraBytes));
            }
        }
    }

    /** The sum of {@link Entry#heapBytes}. */
    static <T extends Entry> long heapBytes(List<T> list) {
        if (list instanceof IndexedList<T> indexed) {
            return indexed.heapBytes;
        }
        long bytes = 0;
        for (int i = 0; i < list.size(); i++) {
            bytes += list.get(i).heapBytes();
        }
        return bytes;
    }

    @Override
    public T get(int index) {
        return SortedTree.at(entries, index);
    }

    @Override
    public int size() {
        return SortedTree.size(entries);
    }

    @Override
    public Iterator<T> iterator() {
        return SortedTree.values(entries);
    }
}
