package io.lockservice.server.zookeeper;

import io.lockservice.api.Content;
import io.lockservice.api.Ledger;
import io.lockservice.api.Name;
import io.lockservice.api.Problem;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.ProblemException;
import io.lockservice.api.Reply;
import io.lockservice.api.Stat;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.FrameWriter;
import io.lockservice.text.Utf8;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How znodes and the nodes of a cell correspond. */
final class Znodes {

    /** ZooKeeper's own znodes. Programs look for them, and cannot delete them. */
    static final List<String> SPECIAL = List.of("/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota");

    /** A write of a number to this path raises the cell's zxids to it. No such znode exists. */
    static final String ZXID = "/zookeeper/zxid";

    /** A write of {@code VERSION NUMBER PATH} to this path raises the version and the next sequential number of a znode. */
    static final String COUNTS = "/zookeeper/counts";

    /** An empty file with this attribute has the data null. Kafka tells that from empty data. */
    private static final String NULL_DATA = "zookeeper.null";

    private final String cell;
    private final Name root;

    Znodes(String cell) {
        this.cell = cell;
        root = Name.root(cell).child(Name.ZNODES);
    }

    Name root() {
        return root;
    }

    /** The node of a znode. Null if ZooKeeper or the cell does not allow the path, so that no such znode exists. */
    @Nullable
    Name find(String path) {
        if (path.equals("/")) {
            return root;
        } else if (!path.startsWith("/") || !isAllowed(path)) {
            return null;
        }
        try {
            return Name.parse(root.path() + path, cell);
        } catch (ProblemException invalid) {
            return null;
        }
    }

    /** The last range has the character that stands for bytes that are not UTF-8. */
    private static boolean isAllowed(String path) {
        for (int i = 0; i < path.length(); i++) {
            char each = path.charAt(i);
            if ((each >= 0xD800 && each <= 0xF8FF) || each >= 0xFFF0) {
                return false;
            }
        }
        return true;
    }

    /** Same as {@link #find}, but throws {@code otherwise}. */
    Name name(String path, ErrorCode otherwise) {
        Name name = find(path);
        if (name == null && otherwise == ErrorCode.BAD_ARGUMENTS && isBeyondLimits(path)) {
            throw ErrorReply.of(new Problem(
                    ProblemCode.BAD_NAME,
                    "with " + root + ", a path has at most " + Name.MAX_ZNODE_BYTES + " bytes and "
                            + Name.MAX_ZNODE_COMPONENTS
                            + " components, and no setting changes that; use a shorter one than " + path));
        } else if (name == null) {
            throw new ErrorReply(otherwise);
        }
        return name;
    }

    private boolean isBeyondLimits(String path) {
        String name = root.path() + path;
        return Utf8.length(name) > Name.MAX_ZNODE_BYTES
                || name.chars().filter(each -> each == '/').count() > Name.MAX_ZNODE_COMPONENTS;
    }

    /** The path of a node, or null if it is no znode. */
    @Nullable
    String path(String name) {
        if (name.equals(root.path())) {
            return "/";
        }
        return root.isAbove(new Name(name)) ? name.substring(root.path().length()) : null;
    }

    /** The path of the parent. The path must have a slash. */
    static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    static Content content(byte @Nullable [] data) {
        return data == null ? Content.EMPTY : new Content(data);
    }

    /** The change of the attributes that goes with a write of {@code data}. */
    static Map<String, String> attributes(byte @Nullable [] data) {
        return Map.of(NULL_DATA, data == null ? "true" : "");
    }

    static byte @Nullable [] data(Reply.Node node) {
        byte[] bytes = (node.content() == null ? Content.EMPTY : node.content()).bytes();
        return bytes.length == 0 && Ledger.of(node.stat()).attributes().containsKey(NULL_DATA) ? null : bytes;
    }

    /** Writes ZooKeeper's {@code Stat}. Its {@code cversion} counts the children that were created, and those that were deleted. */
    static FrameWriter stat(FrameWriter out, Stat stat) {
        Ledger ledger = Ledger.of(stat).withZnodeVersions();
        out.int64(stat.createdRevision()).int64(ledger.contentRevision());
        out.int64(stat.createdAt()).int64(stat.modifiedAt());
        out.int32((int) ledger.contentWrites())
                .int32((int) (2 * ledger.childrenCreated() - stat.childCount()))
                .int32((int) ledger.attributeWrites());
        out.int64(stat.owner() == null ? 0 : SessionCredentials.numberOf(stat.owner()));
        return out.int32(stat.length()).int32(stat.childCount()).int64(ledger.childRevision());
    }
}
