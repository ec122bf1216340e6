package io.lockservice.client.cli.tree;

import io.lockservice.api.Content;
import io.lockservice.api.LeaderMarks;
import io.lockservice.api.Name;
import io.lockservice.api.NodeKind;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Stat;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.calls.Raw;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Progress;
import io.lockservice.client.internal.pages.Pages;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What an export or import has read of a tree in the cell. Of a content, only a digest stays in memory. */
final class CellTree {
    private static final String EPHEMERAL = "is ephemeral";

    /** A leader mark lasts no longer than a hold, and importing an old one would take the tag from the current leader. */
    private static final String OF_LEADERS = "names the current leaders of its service";

    /**
     * A node as it was read.
     *
     * @param digest null unless it is a file whose content counts
     * @param position where the spool has that content
     */
    record Node(Stat stat, boolean isReadable, @Nullable Content digest, long position) {}

    private final String top;
    private final Exclusions exclusions;
    private final @Nullable Spool spool;
    private final NavigableMap<String, Node> nodes = new TreeMap<>();

    /** The revisions of the first and the last of several requests. */
    record Revisions(long first, long last) {}

    /** {@code top} has the real name of the cell. Contents go to {@code spool} if there is one. */
    CellTree(String top, Exclusions exclusions, @Nullable Spool spool) {
        this.top = top;
        this.exclusions = exclusions;
        this.spool = spool;
    }

    /** Reads all nodes again, page by page. */
    Revisions read(TreeCalls cell, Progress progress) throws InterruptedException {
        nodes.clear();
        ApiCall<Raw<NodeApi.Descendants>> list =
                NodeApi.listDescendants(top, true, "").raw();
        long first = -1;
        long last = -1;
        for (ApiCall<Raw<NodeApi.Descendants>> next = list; next != null; ) {
            progress.at("reading " + top, nodes.size() + " nodes");
            Raw<NodeApi.Descendants> page = cell.call(next);
            last = page.revision();
            first = first < 0 ? last : first;
            put(page.value().stat(), null, true);
            page.value().descendants().forEach(each -> put(each.stat(), each.content(), each.readable()));
            next = Pages.after(list, page);
        }
        return new Revisions(first, last);
    }

    /** Adds or replaces a node. */
    void put(Stat stat, @Nullable Content read, boolean isReadable) {
        Content content = needsContent(stat) ? read : null;
        Node before = nodes.get(pathOf(stat.name()));
        // The list has left out what is below a node that was not readable then.
        boolean wasHidden = before != null && !before.isReadable();
        nodes.put(
                pathOf(stat.name()),
                new Node(
                        stat,
                        !wasHidden && isReadable,
                        content == null ? null : digest(content.bytes()),
                        content == null || spool == null ? -1 : spool.add(content.bytes())));
    }

    void remove(String name) {
        nodes.remove(pathOf(name));
    }

    boolean needsContent(Stat stat) {
        return stat.kind() == NodeKind.FILE && !stat.ephemeral() && !exclusions.covers(pathOf(stat.name()));
    }

    /** Whether the content of this version of a file was read. */
    boolean has(Stat version) {
        Node node = nodes.get(pathOf(version.name()));
        return node != null && node.digest() != null && isSameVersion(node.stat(), version);
    }

    static boolean isSameVersion(Stat one, Stat other) {
        return one.instance() == other.instance() && one.contentGeneration() == other.contentGeneration();
    }

    /** The node with this path, which must have been read. */
    Node at(String path) {
        return Objects.requireNonNull(nodes.get(path), path);
    }

    /** The content of a file, from the spool. */
    byte[] content(String path) throws IOException {
        return Objects.requireNonNull(spool)
                .get(at(path).position(), at(path).stat().length());
    }

    boolean hasContent(String path, byte[] content) {
        return Objects.equals(digest(content), at(path).digest());
    }

    String top() {
        return top;
    }

    /** The path of a node in this tree. */
    String pathOf(String name) {
        if (name.equals(top)) {
            return Tree.TOP;
        }
        if (!name.startsWith(top + "/")) {
            throw new IllegalStateException("the cell has sent " + name + ", which is not below " + top);
        }
        return name.substring(top.length() + 1);
    }

    /** The tree to copy from. It has an ephemeral directory only if something permanent is in it. */
    Tree asSource() {
        Tree tree = asTarget();
        if (!Tree.Entry.DIRECTORY.equals(tree.entries().get(Tree.TOP))) {
            throw CommandFailure.refused(ProblemCode.NO_SUCH_NODE.label(), top + " was deleted concurrently");
        }
        for (String path : tree.specials().descendingKeySet()) {
            String next = tree.entries().higherKey(path + "/");
            if (!path.isEmpty() && (next == null || !next.startsWith(path + "/"))) {
                tree.entries().remove(path);
            }
        }
        return tree;
    }

    /** The tree to copy to. */
    Tree asTarget() {
        Tree tree = new Tree(top);
        nodes.forEach((path, node) -> {
            if (!exclusions.covers(Tree.parent(path))
                    && !LeaderMarks.isMark(new Name(node.stat().name()))) {
                add(path, node, tree);
            }
        });
        return tree;
    }

    private void add(String path, Node node, Tree tree) {
        Stat stat = node.stat();
        String excluded = exclusions.why(path);
        if (excluded != null) {
            tree.leaveOut(path, excluded);
        } else if (!path.isEmpty() && LeaderMarks.isDirectory(new Name(stat.name()))) {
            tree.leaveOut(path, OF_LEADERS);
        } else if (stat.ephemeral()
                && (stat.kind() == NodeKind.FILE || !node.isReadable() || !isInDirectory(path, tree))) {
            tree.leaveOut(path, EPHEMERAL);
        } else if (!node.isReadable()) {
            tree.cannotCopy(path, "is not readable for you");
        } else if (!isInDirectory(path, tree)) {
            tree.cannotCopy(path, "is below a file");
        } else {
            tree.entries().put(path, new Tree.Entry(stat.kind() == NodeKind.DIRECTORY, stat.length()));
            if (stat.ephemeral()) {
                tree.leaveOut(path, EPHEMERAL);
            }
        }
    }

    private static boolean isInDirectory(String path, Tree tree) {
        return path.isEmpty() || Tree.Entry.DIRECTORY.equals(tree.entries().get(Tree.parent(path)));
    }

    private static Content digest(byte[] content) {
        try {
            return new Content(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
