package io.lockservice.api;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The additional metadata that a node needs to act as a ZooKeeper znode: attributes, and a counter for each kind of change. Unlike the
 * generations in a {@link Stat}, the counters start at 0, and restoring a backup does not change them.
 *
 * <p>A node has no ledger until a ZooKeeper-style write ({@link Request.Edit}) creates it, changes it, or adds a child to it.
 *
 * @param contentRevision the revision of the last content write; initially the revision that created the node
 * @param childRevision the revision that last created or deleted a child; initially the revision that created the node
 * @param contentWrites how many times the content was replaced
 * @param attributeWrites how many times the attributes were changed without a content write
 * @param childrenCreated how many children were ever created, which is also the sequence number of the next sequential child
 * @param untilEmpty whether the node is like a ZooKeeper container: the cell deletes it some time after its last child is deleted
 * @param attributes strings that the cell does not interpret, ordered by their keys
 */
public record Ledger(
        long contentRevision,
        long childRevision,
        long contentWrites,
        long attributeWrites,
        long childrenCreated,
        boolean untilEmpty,
        Map<String, String> attributes) {
    /** Maximum number of attributes of a node. */
    public static final int MAX_ATTRIBUTES = 16;

    /** Maximum length of the keys and values of a node's attributes together, in characters. */
    public static final int MAX_ATTRIBUTE_CHARS = 8_192;

    /**
     * Maximum total length of the attribute keys and values of a znode (a node at or below {@link Name#ZNODES}), in characters. The limit
     * is higher than {@link #MAX_ATTRIBUTE_CHARS}, because a znode stores its ZooKeeper ACL in an attribute.
     */
    public static final int MAX_ZNODE_ATTRIBUTE_CHARS = 65_536;

    /** The key of the attribute that stores a znode's ZooKeeper ACL. */
    public static final String ZNODE_ACL = "zookeeper.acl";

    /** The number of different versions that a znode can have: all 32-bit values except -1, which means "any version" in ZooKeeper. */
    private static final long ZNODE_VERSION_COUNT = (1L << Integer.SIZE) - 1;

    /**
     * Returns the ledger of a newly created node, with all counters at 0.
     *
     * @param instance the node's {@linkplain Stat#instance instance number}, which also serves as its creation revision. Both
     *     {@link #contentRevision} and {@link #childRevision} start at this value
     */
    public static Ledger created(long instance, boolean untilEmpty, Map<String, String> attributes) {
        return new Ledger(instance, instance, 0, 0, 0, untilEmpty, applyAttributeChanges(Map.of(), attributes));
    }

    /** Returns the node's ZooKeeper metadata. If none is stored, derives it from the revisions and generations in {@code stat}. */
    public static Ledger of(Stat stat) {
        if (stat.ledger() != null) {
            return stat.ledger();
        }
        // Derive the counters from the node's generations, which grow by one with each change. The formulas differ for
        // a node restored from a backup: its generations start at its instance number, not at 0 or 1.
        boolean isRestored = stat.aclGeneration() >= stat.instance() && stat.instance() > Integer.MAX_VALUE;
        boolean isFile = stat.kind() == NodeKind.FILE;
        return new Ledger(
                isFile ? stat.modifiedRevision() : stat.instance(),
                stat.childGeneration() == 0 ? stat.instance() : stat.modifiedRevision(),
                isFile ? stat.contentGeneration() - (isRestored ? stat.instance() : 1) : 0,
                0,
                isRestored ? stat.childCount() : (stat.childGeneration() + stat.childCount()) / 2,
                false,
                Map.of());
    }

    /** Returns a copy that records one more write of the content, at {@code revision}. */
    public Ledger written(long revision) {
        return new Ledger(
                revision, childRevision, contentWrites + 1, attributeWrites, childrenCreated, untilEmpty, attributes);
    }

    /**
     * Returns a copy that records a change of the children at {@code revision}: a creation if {@code isCreated} is true, and otherwise a
     * deletion.
     */
    public Ledger withChild(boolean isCreated, long revision) {
        return new Ledger(
                contentRevision,
                revision,
                contentWrites,
                attributeWrites,
                childrenCreated + (isCreated ? 1 : 0),
                untilEmpty,
                attributes);
    }

    /**
     * Returns a copy with {@code changes} applied to the attributes.
     *
     * @param changes the attributes to set; an empty value removes the attribute
     * @param counts whether to increment {@link #attributeWrites}
     */
    public Ledger withAttributes(Map<String, String> changes, boolean counts) {
        return new Ledger(
                contentRevision,
                childRevision,
                contentWrites,
                attributeWrites + (counts ? 1 : 0),
                childrenCreated,
                untilEmpty,
                applyAttributeChanges(attributes, changes));
    }

    /**
     * Returns a copy in which {@link #contentWrites} is at least {@code writes}, and {@link #childrenCreated} is at least {@code children}.
     */
    public Ledger withCountsAtLeast(long writes, long children) {
        return new Ledger(
                contentRevision,
                childRevision,
                Math.max(contentWrites, writes),
                attributeWrites,
                Math.max(childrenCreated, children),
                untilEmpty,
                attributes);
    }

    /**
     * Returns a copy in which {@link #contentWrites} and {@link #attributeWrites} are wrapped around to fit ZooKeeper's 32-bit version
     * numbers.
     */
    public Ledger withZnodeVersions() {
        return new Ledger(
                contentRevision,
                childRevision,
                contentWrites % ZNODE_VERSION_COUNT,
                attributeWrites % ZNODE_VERSION_COUNT,
                childrenCreated,
                untilEmpty,
                attributes);
    }

    /**
     * Returns a copy with {@link #contentRevision} and {@link #childRevision} set to {@code revision}, for a node that is restored from a
     * backup. The counters stay the same.
     */
    public Ledger risenTo(long revision) {
        return new Ledger(revision, revision, contentWrites, attributeWrites, childrenCreated, untilEmpty, attributes);
    }

    private static Map<String, String> applyAttributeChanges(
            Map<String, String> attributes, Map<String, String> changes) {
        if (changes.entrySet().stream()
                .allMatch(each -> each.getValue().equals(attributes.getOrDefault(each.getKey(), "")))) {
            return attributes;
        }
        SortedMap<String, String> all = new TreeMap<>(attributes);
        all.putAll(changes);
        all.values().removeIf(String::isEmpty);
        return all.isEmpty() ? Map.of() : Collections.unmodifiableMap(all);
    }

    /** Returns the total length of all keys and values of {@code attributes}, in characters. */
    public static int chars(Map<String, String> attributes) {
        int chars = 0;
        for (Map.Entry<String, String> each : attributes.entrySet()) {
            chars += each.getKey().length() + each.getValue().length();
        }
        return chars;
    }
}
