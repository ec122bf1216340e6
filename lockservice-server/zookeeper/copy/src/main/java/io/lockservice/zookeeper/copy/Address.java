package io.lockservice.zookeeper.copy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.common.PathUtils;

/**
 * Where a tree is. The copy resolves a chroot itself, because it also needs znodes outside of it.
 *
 * @param servers each as {@code host:port}
 * @param top the full path of the tree's top
 */
record Address(List<String> servers, String top) {
    /** ZooKeeper's own znodes, which belong to no tree. */
    static final String RESERVED = "/zookeeper";

    /** A write to this raises a cell's zxids. ZooKeeper has no such znode. */
    static final String ZXID = RESERVED + "/zxid";

    /** A write to this path raises the counts of a znode in a cell. No such znode exists. */
    static final String COUNTS = RESERVED + "/counts";

    private static final Pattern SERVER = Pattern.compile("(\\[[^\\]]+]|[^\\s:@]+)(?::([0-9]{1,5}))?");

    static Address parse(String connectString, String path) {
        String[] parts = connectString.strip().split("(?=/)", 2);
        List<String> servers = new ArrayList<>();
        for (String each : parts[0].split(",", -1)) {
            Matcher server = SERVER.matcher(each.strip());
            if (!server.matches()
                    || each.contains("/")
                    || (server.group(2) != null && Integer.parseInt(server.group(2)) > 0xFFFF)) {
                throw Failure.usage("'" + connectString
                        + "' is no connect string. One looks like zk1:2181,zk2:2181 or zk1:2181/chroot.");
            }
            servers.add(server.group(2) == null ? server.group() + ":2181" : server.group());
        }
        String top = (parts.length == 1 ? "" : prefix(parts[1])) + prefix(path);
        if (isWithin(top, RESERVED)) {
            throw Failure.usage(RESERVED + " belongs to the server, and cannot be copied. Name another path.");
        }
        return new Address(servers, top.isEmpty() ? "/" : top);
    }

    /** A valid path without a slash at its end. */
    private static String prefix(String path) {
        Failure.checkDecoded(path, "The path");
        String prefix = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        try {
            PathUtils.validatePath(prefix.isEmpty() ? path : prefix);
        } catch (IllegalArgumentException invalid) {
            throw Failure.usage("'" + path + "' is no path of a znode: " + invalid.getMessage());
        }
        return prefix.equals("/") ? "" : prefix;
    }

    /** Whether the full path {@code path} is {@code top} or below it. */
    static boolean isWithin(String path, String top) {
        return top.equals("/") || path.equals(top) || path.startsWith(top + "/");
    }

    boolean isRoot() {
        return top.equals("/");
    }

    /** The full path for a path in a {@link Tree}. */
    String resolve(String path) {
        return isRoot() && !path.isEmpty() ? path : top + path;
    }

    /** The parent of the top, or the root itself. */
    Address parent() {
        return new Address(servers, top.substring(0, Math.max(1, top.lastIndexOf('/'))));
    }

    String connectString() {
        return String.join(",", servers);
    }
}
