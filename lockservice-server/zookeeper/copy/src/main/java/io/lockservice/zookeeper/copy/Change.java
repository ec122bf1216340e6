package io.lockservice.zookeeper.copy;

import java.util.List;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * What one znode of the target needs. Only a cell can set a count. Elsewhere the copy raises the version by writes, and the number of the
 * next sequential name by children that it creates and deletes at once.
 *
 * @param old the znode in the target, or null if it has to be created
 * @param wanted the znode in the source
 * @param writes how often its data have to be written after it exists
 * @param spareChildren how many children have to be created and deleted
 */
record Change(String path, @Nullable Znode old, Znode wanted, long writes, long spareChildren) {
    /** The version before the first of the writes. */
    long firstVersion() {
        return old == null ? 0 : old.version();
    }

    /**
     * The ACL while data and children are written. Nobody must see the new data whom only the old ACL admits, or the old data whom only
     * the new one admits. So this is the narrower one. If neither is, it admits only the copy's own logins.
     */
    List<ACL> aclMeanwhile() {
        if (old == null || old.data().equals(wanted.data()) || covers(old.acl(), wanted.acl())) {
            return wanted.acl();
        }
        return covers(wanted.acl(), old.acl()) ? old.acl() : Ids.CREATOR_ALL_ACL;
    }

    boolean setsAclFirst() {
        return old != null && !aclMeanwhile().equals(old.acl());
    }

    boolean setsAclLast() {
        return !aclMeanwhile().equals(wanted.acl());
    }

    /** Whether {@code wide} admits all who can read under {@code narrow}, or can give themselves that permission. */
    private static boolean covers(List<ACL> wide, List<ACL> narrow) {
        return narrow.stream().allMatch(entry -> {
            int given = wide.stream()
                    .filter(each ->
                            each.getId().equals(entry.getId()) || each.getId().equals(Ids.ANYONE_ID_UNSAFE))
                    .mapToInt(ACL::getPerms)
                    .reduce(0, (left, right) -> left | right);
            return (entry.getPerms() & (Perms.READ | Perms.ADMIN) & ~given) == 0;
        });
    }

    /** The operations that only raise counts. A cell needs one in their place. */
    long countingOperations() {
        return Math.max(0, writes - 1) + 2 * spareChildren;
    }

    long operations() {
        return (old == null ? 1 : 0) + writes + 2 * spareChildren + (setsAclFirst() ? 1 : 0) + (setsAclLast() ? 1 : 0);
    }
}
