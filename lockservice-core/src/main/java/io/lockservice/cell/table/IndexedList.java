package io.lockservice.cell.table;

import io.lockservice.check.Check;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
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
    private final @Nullable Step<T> lastStep;

    /** How a list was made of the one with these {@code entries}. So {@link #charge} need not compare long lists. */
    private record Step<T>(@Nullable SortedTree<Long, T> entries, List<T> removed, List<T> added) {}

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
            @Nullable Step<T> lastStep) {
        this.entries = entries;
        this.numbers = numbers;
        this.nextNumber = nextNumber;
        this.heapBytes = heapBytes;
        this.lastStep = lastStep;
    }

    /** The same entries, in the kind of list that fits their number. */
    static <T extends Entry> List<T> of(List<T> list) {
        if (list.size() <= FEW) {
            return List.copyOf(list);
        } else if (list instanceof IndexedList) {
            return list;
        }
        IndexedList<T> indexed = new IndexedList<>(null, null, 0, 0, null);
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
        List<T> replaced = known == null ? List.of() : List.of(entryOf(known));
        return new IndexedList<>(
                SortedTree.with(entries, number, entry),
                SortedTree.with(numbers, entry.key(), number),
                nextNumber + 1,
                heapBytes + entry.heapBytes() - heapBytes(replaced),
                new Step<>(entries, replaced, List.of(entry)));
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
                new Step<>(entries, List.of(gone), List.of()));
    }

    private T entryOf(Long number) {
        return Check.present(SortedTree.find(entries, number), "each number has its entry");
    }

    /** Charges each owner for the difference between two lists, with {@code extraBytes} more for each entry. Returns the sum. */
    @SuppressWarnings("ReferenceEquality") // To compare the entries is what this avoids.
    static <T extends Entry> long charge(List<T> before, List<T> after, long extraBytes, OwnerBytes owners) {
        if (before == after) {
            return 0;
        }
        Step<T> step = after instanceof IndexedList<T> indexed ? indexed.lastStep : null;
        if (step != null && before instanceof IndexedList<T> earlier && step.entries == earlier.entries) {
            return charge(step.removed, step.added, extraBytes, owners);
        }
        return chargeMissing(after, before, 1, extraBytes, owners)
                + chargeMissing(before, after, -1, extraBytes, owners);
    }

    /** Charges for the entries of {@code list} that {@code other} lacks. */
    private static <T extends Entry> long chargeMissing(
            List<T> list, List<T> other, int sign, long extraBytes, OwnerBytes owners) {
        long sum = 0;
        for (int i = 0; i < list.size(); i++) {
            T entry = list.get(i);
            if (!entry.equals(find(other, entry.key()))) {
                long bytes = sign * (entry.heapBytes() + extraBytes);
                owners.add(entry.owner(), bytes);
                sum += bytes;
            }
        }
        return sum;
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
