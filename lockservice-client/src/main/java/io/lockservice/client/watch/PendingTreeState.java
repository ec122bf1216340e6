package io.lockservice.client.watch;

import io.lockservice.api.Content;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.api.event.Event;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.node.Contents;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The next state of a copy. It collects what a load and the events bring, until it is a state that the cell has had.
 *
 * <p>The pages of a load have different revisions. But a node that has changed since the load began has an event, and its last event
 * decides. So the pending state is right once it has the events up to the last page, and a content for each file. Confined to the loop.
 */
final class PendingTreeState {
    private static final Content EMPTY = new Content(new byte[0]);

    /** About the length of a stat in a reply. */
    private static final int STAT_BYTES = 400;

    private final String root;
    private final Map<String, Contents> copy;
    private final boolean isLoad;

    /** Null for a node that is gone. */
    private final Map<String, @Nullable Contents> nodes = new TreeMap<>();

    /** Files whose event had no content, because a later one follows. */
    private final Set<String> lacking = new HashSet<>();

    private long loadedAt;
    private long loadedBytes;

    /** A pending state that changes {@code copy}, or replaces it if {@code isLoad}. */
    PendingTreeState(String root, Map<String, Contents> copy, boolean isLoad) {
        this.root = root;
        this.copy = copy;
        this.isLoad = isLoad;
    }

    /** The checksum tells apart the files of two cells, which may have the same numbers. */
    private static boolean isSameVersion(Stat one, Stat other) {
        return one.instance() == other.instance()
                && one.kind() == other.kind()
                && one.contentGeneration() == other.contentGeneration()
                && one.checksum() == other.checksum();
    }

    /** {@code name} with the cell's name as {@code root} has it, which may be {@code local}. */
    static String spelledLike(String root, String name) {
        return root.substring(0, endOfCell(root)) + name.substring(endOfCell(name));
    }

    private static int endOfCell(String name) {
        int end = name.indexOf('/', "/ls/".length());
        return end < 0 ? name.length() : end;
    }

    /** Adds nodes that were read at {@code revision}. */
    void loaded(List<NodeApi.Node> read, long revision) {
        loadedAt = Math.max(loadedAt, revision);
        for (NodeApi.Node node : read) {
            loadedBytes += STAT_BYTES + node.stat().length();
            if (node.readable()) {
                put(spelledLike(root, node.stat().name()), node.stat(), node.content());
            }
        }
    }

    /** The root did not exist at {@code revision}. */
    void loadedNothing(long revision) {
        loadedAt = Math.max(loadedAt, revision);
        nodes.clear();
        lacking.clear();
    }

    /** Returns false if the event shows a node that has become readable. Only a load finds what is below it. */
    boolean apply(WatchEvent event) {
        if (event.name().isEmpty()) {
            return true;
        }
        String name = spelledLike(root, event.name());
        Stat stat = event.stat();
        if (stat == null || event.type() == Event.Type.NODE_DELETED) {
            nodes.put(name, null);
            lacking.remove(name);
            return true;
        }
        if (!name.equals(root) && find(name.substring(0, name.lastIndexOf('/'))) == null) {
            // A load does not look into a directory that is unreadable.
            return true;
        }
        boolean isUnexpected = event.type() == Event.Type.ACL_CHANGED
                || (event.type() != Event.Type.NODE_CREATED && event.revision() > loadedAt);
        if (isUnexpected && find(name) == null) {
            return false;
        }
        put(name, stat, event.content());
        return true;
    }

    private @Nullable Contents find(String name) {
        return isLoad || nodes.containsKey(name) ? nodes.get(name) : copy.get(name);
    }

    private void put(String name, Stat stat, @Nullable Content sent) {
        Contents known = lacking.contains(name) ? null : find(name);
        Content content = stat.kind() == NodeKind.DIRECTORY
                ? EMPTY
                : known != null && isSameVersion(known.stat(), stat) ? known.content() : sent;
        nodes.put(name, new Contents(stat, content == null ? EMPTY : content));
        if (content == null) {
            lacking.add(name);
        } else {
            lacking.remove(name);
        }
    }

    /** Whether the load has seen more than the events up to {@code revision}. */
    boolean isAheadOf(long revision) {
        return loadedAt > revision;
    }

    long loadedBytes() {
        return loadedBytes;
    }

    boolean lacksContent() {
        return !lacking.isEmpty();
    }

    /** Changes the copy, and returns what was created, written or deleted. */
    List<NodeChange> commit() {
        if (isLoad) {
            copy.keySet().forEach(name -> nodes.putIfAbsent(name, null));
        }
        List<NodeChange> changes = new ArrayList<>();
        nodes.forEach((name, after) -> {
            Contents before = after == null ? copy.remove(name) : copy.put(name, after);
            if (before == null ? after != null : after == null || !isSameVersion(before.stat(), after.stat())) {
                changes.add(new NodeChange(name, before, after));
            }
        });
        return Collections.unmodifiableList(changes);
    }
}
