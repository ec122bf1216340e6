package io.lockservice.api;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The attributes of a node, and a separate count for each kind of change. A node gets a ledger from the first {@link Request.Edit} of
 * itself or of a new child. Unlike generations, the counts start at 0 and stay as they are in a restore.
 *
 * @param contentRevision the revision that last wrote the content, or else created the node
 * @param childRevision the revision that last created or deleted a child, or else created the node
 * @param contentWrites how often the content was replaced
 * @param attributeWrites how often the attributes were changed without the content
 * @param childrenCreated how many children were ever created. It is the number of the next sequential child
 * @param untilEmpty whether the cell deletes the node a while after its last child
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

    /** The same for a node at or below {@link Name#ZNODES}, whose attributes have its ACL. */
    public static final int MAX_ZNODE_ATTRIBUTE_CHARS = 65_536;

    /** The attribute that has the ACL of a znode. */
    public static final String ZNODE_ACL = "zookeeper.acl";

    /** The version of a znode has 32 bits, and skips -1, which stands for any version. */
    private static final long ZNODE_VERSIONS = (1L << Integer.SIZE) - 1;

    /** The ledger of a new node. */
    public static Ledger created(long instance, boolean untilEmpty, Map<String, String> attributes) {
        return new Ledger(instance, instance, 0, 0, 0, untilEmpty, changed(Map.of(), attributes));
    }

    /** The ledger of a node, or the one that it would get. */
    public static Ledger of(Stat stat) {
        if (stat.ledger() != null) {
            return stat.ledger();
        }
        // A restore has raised the generations of a node to its instance.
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

    /** The ledger after the content was replaced. */
    public Ledger written(long revision) {
        return new Ledger(
                revision, childRevision, contentWrites + 1, attributeWrites, childrenCreated, untilEmpty, attributes);
    }

    /** The ledger after a child was created, or else deleted. */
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

    /** The ledger with other values for some attributes. An empty value removes its attribute. {@code counts} adds an attribute write. */
    public Ledger withAttributes(Map<String, String> changes, boolean counts) {
        return new Ledger(
                contentRevision,
                childRevision,
                contentWrites,
                attributeWrites + (counts ? 1 : 0),
                childrenCreated,
                untilEmpty,
                changed(attributes, changes));
    }

    /** The ledger with at least these counts. */
    public Ledger raisedTo(long writes, long children) {
        return new Ledger(
                contentRevision,
                childRevision,
                Math.max(contentWrites, writes),
                attributeWrites,
                Math.max(childrenCreated, children),
                untilEmpty,
                attributes);
    }

    /** The ledger with its counts of writes as the unsigned versions of a znode, which start again at 0. */
    public Ledger withZnodeVersions() {
        return new Ledger(
                contentRevision,
                childRevision,
                contentWrites % ZNODE_VERSIONS,
                attributeWrites % ZNODE_VERSIONS,
                childrenCreated,
                untilEmpty,
                attributes);
    }

    /** The ledger after a restore, which has raised all revisions to {@code revision}. */
    public Ledger risenTo(long revision) {
        return new Ledger(revision, revision, contentWrites, attributeWrites, childrenCreated, untilEmpty, attributes);
    }

    private static Map<String, String> changed(Map<String, String> attributes, Map<String, String> changes) {
        if (changes.entrySet().stream()
                .allMatch(each -> each.getValue().equals(attributes.getOrDefault(each.getKey(), "")))) {
            return attributes;
        }
        SortedMap<String, String> all = new TreeMap<>(attributes);
        all.putAll(changes);
        all.values().removeIf(String::isEmpty);
        return all.isEmpty() ? Map.of() : Collections.unmodifiableMap(all);
    }

    /** The length of all keys and values. */
    public static int chars(Map<String, String> attributes) {
        int chars = 0;
        for (Map.Entry<String, String> each : attributes.entrySet()) {
            chars += each.getKey().length() + each.getValue().length();
        }
        return chars;
    }
}
