package io.lockservice.cell.table;

import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map that knows the position of each key. A changed copy shares all but one path with the original. The tree is
 * balanced by the sizes of its branches (Adams, with the parameters of Hirai and Yamamoto). Null is the empty tree.
 */
final class SortedTree<K extends Comparable<K>, V> {
    /** The largest allowed ratio between the weights of two sibling subtrees. */
    private static final int SLACK = 3;

    private final K key;
    private final V value;
    private final @Nullable SortedTree<K, V> left;
    private final @Nullable SortedTree<K, V> right;
    private final int size;

    private SortedTree(K key, V value, @Nullable SortedTree<K, V> left, @Nullable SortedTree<K, V> right) {
        this.key = key;
        this.value = value;
        this.left = left;
        this.right = right;
        this.size = size(left) + 1 + size(right);
    }

    static int size(@Nullable SortedTree<?, ?> tree) {
        return tree == null ? 0 : tree.size;
    }

    static <K extends Comparable<K>, V> @Nullable V find(@Nullable SortedTree<K, V> tree, K key) {
        for (SortedTree<K, V> at = tree; at != null; ) {
            int order = key.compareTo(at.key);
            if (order == 0) {
                return at.value;
            }
            at = order < 0 ? at.left : at.right;
        }
        return null;
    }

    /** The number of keys before {@code key}. */
    static <K extends Comparable<K>, V> int countBefore(@Nullable SortedTree<K, V> tree, K key) {
        if (tree == null) {
            return 0;
        }
        return key.compareTo(tree.key) <= 0
                ? countBefore(tree.left, key)
                : size(tree.left) + 1 + countBefore(tree.right, key);
    }

    /** The value at a position, counted from 0. */
    static <K extends Comparable<K>, V> V at(@Nullable SortedTree<K, V> tree, int index) {
        if (tree == null) {
            throw new IndexOutOfBoundsException("no entry has this position");
        }
        int before = size(tree.left);
        if (index == before) {
            return tree.value;
        }
        return index < before ? at(tree.left, index) : at(tree.right, index - before - 1);
    }

    /** The tree with a new key, or with another value for a key. */
    static <K extends Comparable<K>, V> SortedTree<K, V> with(@Nullable SortedTree<K, V> tree, K key, V value) {
        if (tree == null) {
            return new SortedTree<>(key, value, null, null);
        }
        int order = key.compareTo(tree.key);
        if (order == 0) {
            return new SortedTree<>(key, value, tree.left, tree.right);
        }
        return order < 0
                ? tree.balanced(with(tree.left, key, value), tree.right)
                : tree.balanced(tree.left, with(tree.right, key, value));
    }

    static <K extends Comparable<K>, V> @Nullable SortedTree<K, V> without(@Nullable SortedTree<K, V> tree, K key) {
        if (tree == null) {
            return null;
        }
        int order = key.compareTo(tree.key);
        if (order != 0) {
            return order < 0
                    ? tree.balanced(without(tree.left, key), tree.right)
                    : tree.balanced(tree.left, without(tree.right, key));
        } else if (tree.right == null) {
            return tree.left;
        }
        SortedTree<K, V> next = tree.right;
        while (next.left != null) {
            next = next.left;
        }
        return next.balanced(tree.left, without(tree.right, next.key));
    }

    /** The values in the order of their keys. */
    static <K extends Comparable<K>, V> Iterator<V> values(@Nullable SortedTree<K, V> tree) {
        ArrayDeque<SortedTree<K, V>> path = new ArrayDeque<>();
        descend(tree, path);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !path.isEmpty();
            }

            @Override
            public V next() {
                SortedTree<K, V> next = path.pop();
                descend(next.right, path);
                return next.value;
            }
        };
    }

    private static <K extends Comparable<K>, V> void descend(
            @Nullable SortedTree<K, V> tree, ArrayDeque<SortedTree<K, V>> path) {
        for (SortedTree<K, V> at = tree; at != null; at = at.left) {
            path.push(at);
        }
    }

    /** This entry between two branches, which were in balance before one of them got or lost an entry. */
    private SortedTree<K, V> balanced(@Nullable SortedTree<K, V> low, @Nullable SortedTree<K, V> high) {
        if (high != null && weight(high) > SLACK * weight(low)) {
            SortedTree<K, V> inner = high.left;
            return inner == null || weight(inner) < 2 * weight(high.right)
                    ? high.between(between(low, inner), high.right)
                    : inner.between(between(low, inner.left), high.between(inner.right, high.right));
        } else if (low != null && weight(low) > SLACK * weight(high)) {
            SortedTree<K, V> inner = low.right;
            return inner == null || weight(inner) < 2 * weight(low.left)
                    ? low.between(low.left, between(inner, high))
                    : inner.between(low.between(low.left, inner.left), between(inner.right, high));
        }
        return between(low, high);
    }

    private SortedTree<K, V> between(@Nullable SortedTree<K, V> low, @Nullable SortedTree<K, V> high) {
        return new SortedTree<>(key, value, low, high);
    }

    private static int weight(@Nullable SortedTree<?, ?> tree) {
        return size(tree) + 1;
    }
}
