package io.lockservice.zookeeper.copy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The znodes of one side. Their paths are relative: the top is {@link #TOP}, and its child is {@code /child}. A parent comes before its
 * children.
 *
 * @param znodes those that are not ephemeral and could be read
 * @param unreadable those that the login may not read. Their children are unknown
 * @param invalid those whose names only an old ZooKeeper allows
 */
record Tree(Map<String, Znode> znodes, List<String> ephemeral, List<String> unreadable, List<String> invalid) {
    static final String TOP = "";

    static Tree empty() {
        return new Tree(new LinkedHashMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /** Not for the top. */
    static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    /** How often the ACLs of all znodes were set. */
    long aclWrites() {
        return aclWrites(znodes.keySet());
    }

    /** The same for some of them. */
    long aclWrites(Collection<String> paths) {
        return paths.stream()
                .mapToLong(path -> Integer.toUnsignedLong(
                        Objects.requireNonNull(znodes.get(path)).stamp().aversion()))
                .sum();
    }

    /** The zxid of the last write of data or children. */
    long lastZxid() {
        return znodes.values().stream()
                .mapToLong(each -> Math.max(each.stamp().mzxid(), each.stamp().pzxid()))
                .max()
                .orElse(0);
    }
}
