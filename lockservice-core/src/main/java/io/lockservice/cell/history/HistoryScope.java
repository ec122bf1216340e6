package io.lockservice.cell.history;

import io.lockservice.api.Name;
import java.util.BitSet;
import java.util.function.Predicate;

/**
 * Tests whether the change of a node can matter to the history, so that a command need not note the old values of other nodes.
 *
 * <p>A change matters only in a top-level directory that contains a rule, a version or a horizon, or if the root has a rule. This class is
 * a Bloom filter of those directories. It never removes one, and a false positive only costs time, so it is not replicated. Replicas can
 * therefore have different filters. This is safe only because no command changes a node and then sets a rule.
 */
final class HistoryScope implements Predicate<Name> {
    private static final int BITS = 4_096;

    private final BitSet directories = new BitSet(BITS);

    /** Includes the top-level directory that is, or is above, {@code name}. The root itself has no versions and is never removed. */
    void add(Name name) {
        directories.set(bitOf(name));
    }

    /** Includes all names to which a rule with this name applies. */
    void addRule(Name name) {
        add(name);
        if (name.depth() == 0) {
            directories.set(0, BITS);
        }
    }

    @Override
    public boolean test(Name name) {
        return directories.get(bitOf(name));
    }

    private static int bitOf(Name name) {
        String path = name.path();
        int hash = 0;
        int cellEnd = path.indexOf('/', "/ls/".length());
        for (int i = cellEnd + 1; cellEnd >= 0 && i < path.length() && path.charAt(i) != '/'; i++) {
            hash = 31 * hash + path.charAt(i);
        }
        return hash & (BITS - 1);
    }
}
