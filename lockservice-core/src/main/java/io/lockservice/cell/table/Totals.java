package io.lockservice.cell.table;

import io.lockservice.api.InstanceMark;
import io.lockservice.api.Name;
import io.lockservice.check.Check;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How many nodes there are and how many bytes their contents have: in all, in each {@linkplain #directory directory}, and of each
 * creator. Derived from the nodes, for quotas.
 */
public final class Totals {
    /** The components {@code ls} and the cell, each with a slash before it, and the slash before the child. */
    private static final int SLASHES_BEFORE_CHILD = 3;

    private final Total all = new Total();
    /** By {@link #directory}. Only looked up, never iterated. */
    private final Map<String, Total> below = new HashMap<>();
    /** By {@link Node#creator}, if it is not empty. Its order has no effect on the state. */
    private final Map<String, Total> created = new HashMap<>();

    private int instances;
    private int drains;
    private int checkHeaders;

    private static final class Total {
        private int nodes;
        private int owned;
        private long contentBytes;
    }

    /** A node was added, replaced or removed. A node that replaces another has the same creator. */
    void changed(@Nullable Node before, @Nullable Node after) {
        int nodes = (after == null ? 0 : 1) - (before == null ? 0 : 1);
        long bytes = bytes(after) - bytes(before);
        int owned = owned(after) - owned(before);
        if (nodes == 0 && bytes == 0 && owned == 0) {
            return;
        }
        Node node = Check.present(after == null ? before : after, "one of both nodes");
        add(all, nodes, owned, bytes);
        if (Node.isInstanceOfService(node.name())) {
            InstanceMark mark = InstanceMark.of(node.name());
            instances += mark == null ? nodes : 0;
            drains += mark == InstanceMark.DRAIN ? nodes : 0;
            checkHeaders += mark == InstanceMark.HEADERS ? nodes : 0;
        }
        add(below, directory(node.name()), nodes, owned, bytes);
        if (!node.creator().isEmpty()) {
            add(created, node.creator(), nodes, owned, bytes);
        }
    }

    private static void add(Map<String, Total> totals, String key, int nodes, int owned, long bytes) {
        Total total = totals.computeIfAbsent(key, _ -> new Total());
        add(total, nodes, owned, bytes);
        if (total.nodes == 0) {
            totals.remove(key);
        }
    }

    private static void add(Total total, int nodes, int owned, long bytes) {
        total.nodes += nodes;
        total.owned += owned;
        total.contentBytes += bytes;
    }

    private static int owned(@Nullable Node node) {
        return node == null || node.owner() == null ? 0 : 1;
    }

    private static long bytes(@Nullable Node node) {
        return node == null ? 0 : node.content().length();
    }

    /** The part of the {@linkplain Node#DRAIN_ROOM_BYTES room} that instances count in advance, and that drains use now. */
    long usedDrainRoomBytes() {
        return (long) Math.min(instances, drains) * Node.DRAIN_ROOM_BYTES;
    }

    /** Whether any node is an {@link InstanceMark#HEADERS}. */
    public boolean hasCheckHeaders() {
        return checkHeaders > 0;
    }

    /** The length of all contents. */
    public long contentBytes() {
        return all.contentBytes;
    }

    /** The number of nodes in the {@link #directory} of {@code name}. */
    public int nodesAround(Name name) {
        Total total = below.get(directory(name));
        return total == null ? 0 : total.nodes;
    }

    /** How many of these nodes belong to a session. */
    public int ownedAround(Name name) {
        Total total = below.get(directory(name));
        return total == null ? 0 : total.owned;
    }

    /** The length of the contents in the {@link #directory} of {@code name}. */
    public long contentBytesAround(Name name) {
        Total total = below.get(directory(name));
        return total == null ? 0 : total.contentBytes;
    }

    /** The number of nodes with this {@link Node#creator}, which is not empty. */
    public int nodesOf(String creator) {
        Total total = created.get(creator);
        return total == null ? 0 : total.nodes;
    }

    /** The length of the contents of the nodes with this {@link Node#creator}, which is not empty. */
    public long contentBytesOf(String creator) {
        Total total = created.get(creator);
        return total == null ? 0 : total.contentBytes;
    }

    /** Each {@link Node#creator} that has nodes. */
    public Set<String> creators() {
        return Collections.unmodifiableSet(created.keySet());
    }

    /**
     * The path of the root's child that is, or is above, {@code name}; the root's own path for the root. All teams have their services
     * in one directory, so each service counts as a directory of its own.
     */
    public static String directory(Name name) {
        String path = name.path();
        int end = -1;
        int slashes = name.isIn(Name.SERVICES) ? SLASHES_BEFORE_CHILD + 1 : SLASHES_BEFORE_CHILD;
        for (int slash = 0; slash <= slashes; slash++) {
            end = path.indexOf('/', end + 1);
            if (end < 0) {
                return path;
            }
        }
        return path.substring(0, end);
    }
}
