package io.lockservice.collect;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for keys that are mostly added in ascending order, such as the numbers of calls. It keeps its entries in sorted arrays, so it
 * allocates nothing for an entry. Adding the highest key takes amortised constant time, and a lookup or a removal takes at most logarithmic
 * time. Adding any other key moves the entries after it. Not thread-safe.
 */
public final class AscendingMap<V> {
    private static final int MIN_CAPACITY = 16;

    /** The keys from {@link #start} to {@link #end} are in ascending order. */
    private long[] keys = new long[MIN_CAPACITY];

    /** A removed entry leaves its key with a null value. The entry at {@link #start} is never such a gap. */
    private @Nullable Object[] values = new Object[MIN_CAPACITY];

    private int start;
    private int end;
    private int size;

    /** Receives the entries of a map. */
    public interface EntryConsumer<V> {
        /** Receives one entry. */
        void accept(long key, V value);
    }

    /** The number of entries. */
    public int size() {
        return size;
    }

    /** Whether the map has no entries. */
    public boolean isEmpty() {
        return size == 0;
    }

    /** The value of {@code key}, or null if there is none. */
    public @Nullable V get(long key) {
        int index = search(key);
        return index < 0 ? null : valueAt(index);
    }

    /** Adds an entry or replaces its value. Returns the previous value, or null if there was none. */
    public @Nullable V put(long key, V value) {
        if (end == keys.length) {
            compact();
        }
        int index = search(key);
        if (index < 0) {
            index = -index - 1;
            System.arraycopy(keys, index, keys, index + 1, end - index);
            System.arraycopy(values, index, values, index + 1, end - index);
            keys[index] = key;
            values[index] = null;
            end++;
        }
        V previous = valueAt(index);
        values[index] = value;
        size += previous == null ? 1 : 0;
        return previous;
    }

    /** Removes an entry. Returns its value, or null if there was none. */
    public @Nullable V remove(long key) {
        int index = search(key);
        V removed = index < 0 ? null : valueAt(index);
        if (removed != null) {
            values[index] = null;
            size--;
            while (start < end && values[start] == null) {
                start++;
            }
            if (keys.length > 8 * Math.max(size, MIN_CAPACITY)) {
                compact();
            }
        }
        return removed;
    }

    /** The lowest key. The map must not be empty. */
    public long firstKey() {
        if (isEmpty()) {
            throw new NoSuchElementException("the map is empty");
        }
        return keys[start];
    }

    /** The value of the lowest key, or null if the map is empty. */
    public @Nullable V firstValue() {
        return isEmpty() ? null : valueAt(start);
    }

    /** Passes the entries to {@code action} in the order of their keys. The action must not change the map. */
    public void forEach(EntryConsumer<V> action) {
        forEachUpTo(Long.MAX_VALUE, action);
    }

    /** Same as {@link #forEach}, but visits no key above {@code lastKey}. */
    public void forEachUpTo(long lastKey, EntryConsumer<V> action) {
        for (int i = start; i < end && keys[i] <= lastKey; i++) {
            V value = valueAt(i);
            if (value != null) {
                action.accept(keys[i], value);
            }
        }
    }

    /** A copy of the values, in the order of their keys. */
    public List<V> values() {
        List<V> all = new ArrayList<>(size);
        forEach((_, value) -> all.add(value));
        return all;
    }

    @SuppressWarnings("unchecked") // Only put stores values.
    private @Nullable V valueAt(int index) {
        return (V) values[index];
    }

    /** Returns the same as {@link Arrays#binarySearch(long[], long)}, but needs no search for a new key or among consecutive keys. */
    private int search(long key) {
        if (start == end || key > keys[end - 1]) {
            return -end - 1;
        }
        long guess = end - 1 - (keys[end - 1] - key);
        return guess >= start && guess < end && keys[(int) guess] == key
                ? (int) guess
                : Arrays.binarySearch(keys, start, end, key);
    }

    /** Closes the gaps, and leaves at least half of the arrays free. */
    private void compact() {
        int capacity = Math.max(MIN_CAPACITY, 2 * size);
        boolean fits = keys.length >= capacity && keys.length <= 8 * Math.max(size, MIN_CAPACITY);
        long[] newKeys = fits ? keys : new long[capacity];
        @Nullable Object[] newValues = fits ? values : new Object[capacity];
        int count = 0;
        for (int i = start; i < end; i++) {
            Object value = values[i];
            if (value != null) {
                values[i] = null;
                newKeys[count] = keys[i];
                newValues[count++] = value;
            }
        }
        keys = newKeys;
        values = newValues;
        start = 0;
        end = count;
    }
}
