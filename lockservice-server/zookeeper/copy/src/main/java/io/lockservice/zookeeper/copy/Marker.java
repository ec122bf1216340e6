package io.lockservice.zookeeper.copy;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.jspecify.annotations.Nullable;

/**
 * A znode in the target's {@code /zookeeper} that says whose copy a tree is, and how far the copy has written it: the last zxid, and the
 * number of writes of ACLs, which leave no zxid in a znode. It only decides
 * whether a run needs {@code --overwrite}. What has to be copied follows from the trees alone.
 */
final class Marker {
    /** A run that is killed cannot note the zxid of its last write. */
    private static final long WRITING = Long.MAX_VALUE;

    private static final Pattern CONTENT = Pattern.compile("([0-9]{1,19}) ([0-9]{1,19}) (\\S+) ([0-9]{1,19}) (/.*)");

    private final Ensemble source;
    private final Ensemble target;
    private final String path;

    Marker(Ensemble source, Ensemble target) {
        this.source = source;
        this.target = target;
        path = Address.RESERVED + "/copy-"
                + UUID.nameUUIDFromBytes(target.address().top().getBytes(StandardCharsets.UTF_8));
    }

    /** Why the target's tree is not the copy's to change. Null if it is. */
    @Nullable
    String objection(Tree tree, Plan plan) {
        if (plan.isEmpty() || isBlank(tree, plan)) {
            return null;
        }
        Matcher content = CONTENT.matcher(read());
        if (!content.matches()) {
            return "The target has a tree that is not an earlier copy";
        } else if (Collections.disjoint(
                        List.of(content.group(3).split(",", -1)),
                        source.address().servers())
                || !content.group(5).equals(source.address().top())
                || Long.parseUnsignedLong(content.group(2)) > source.zxid()) {
            return "The target has a copy of another source, which was " + content.group(3) + content.group(5);
        }
        return tree.lastZxid() > Long.parseUnsignedLong(content.group(1))
                        || tree.aclWrites() > Long.parseUnsignedLong(content.group(4))
                ? "Somebody has written to the target's tree since the last copy"
                : null;
    }

    /** Whether the target has nothing to lose: at most a top without data, which stays, and whose ACL is open or stays. */
    private static boolean isBlank(Tree tree, Plan plan) {
        Znode top = tree.znodes().get(Tree.TOP);
        Change change = plan.changes().get(Tree.TOP);
        return top == null
                || (tree.znodes().size() == 1
                        && top.data().length() <= 0
                        && plan.deletions().isEmpty()
                        && (change == null
                                || top.acl().equals(Ids.OPEN_ACL_UNSAFE)
                                || top.acl().equals(change.wanted().acl())));
    }

    /** Returns false if the copy may not write the marker. */
    boolean begin() {
        return write(WRITING, WRITING);
    }

    void end(long aclWrites) {
        write(target.zxid(), aclWrites);
    }

    /** A run that was killed after its last write leaves nothing to copy, but a marker that would excuse every later write. */
    void endIfOpen(Tree tree) {
        if (read().startsWith(WRITING + " ")) {
            end(tree.aclWrites());
        }
    }

    private String read() {
        byte[] data = Window.result(target.data(path)).value();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    private boolean write(long zxid, long aclWrites) {
        byte[] data = (zxid + " " + source.zxid() + " " + source.address().connectString() + " " + aclWrites + " "
                        + source.address().top())
                .getBytes(StandardCharsets.UTF_8);
        Code code = Window.result(target.setData(path, data, -1)).code();
        if (code == Code.NONODE) {
            code = Window.result(target.create(path, data, Ids.CREATOR_ALL_ACL)).code();
        }
        if (code == Code.INVALIDACL) {
            // The copy has no login.
            code = Window.result(target.create(path, data, Ids.OPEN_ACL_UNSAFE)).code();
        }
        return code == Code.OK;
    }
}
