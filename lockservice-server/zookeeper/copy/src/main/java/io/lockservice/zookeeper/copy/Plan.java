package io.lockservice.zookeeper.copy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;

/**
 * What makes the target equal to the source. It is empty if they are equal.
 *
 * @param deletions children come before their parents
 * @param changes parents come before their children
 */
record Plan(List<String> deletions, NavigableMap<String, Change> changes) {
    /** A permission that the copy needs under an ACL, to write the znode {@code path} or to compare it later. */
    record Need(String path, List<ACL> acl, int permission) {}

    /**
     * Counts only rise. So a znode whose counts would pass the source's is deleted and created again, with all below it. That raises the
     * count of its parent, which the same rule then covers.
     *
     * @param isRoot whether the target's top is {@code /}. That cannot be deleted, so its counts may stay higher
     */
    static Plan of(Map<String, Znode> source, Map<String, Znode> target, boolean isRoot) {
        Set<String> created = new HashSet<>();
        Map<String, Integer> children = new HashMap<>();
        Map<String, Integer> newChildren = new HashMap<>();
        childrenFirst(source).forEach(path -> {
            Znode wanted = Objects.requireNonNull(source.get(path));
            Znode old = target.get(path);
            boolean isTop = path.equals(Tree.TOP);
            boolean isNew =
                    old == null || (!(isRoot && isTop) && !canBecome(old, wanted, newChildren.getOrDefault(path, 0)));
            if (isNew) {
                created.add(path);
            }
            if (!isTop) {
                String parent = Tree.parent(path);
                children.merge(parent, 1, Integer::sum);
                newChildren.merge(parent, isNew ? 1 : 0, Integer::sum);
            }
        });
        NavigableMap<String, Change> changes = new TreeMap<>();
        source.forEach((path, wanted) -> {
            boolean isTop = path.equals(Tree.TOP);
            if (!isTop && created.contains(Tree.parent(path))) {
                created.add(path);
            }
            Znode old = created.contains(path) ? null : target.get(path);
            Change change = old == null
                    ? new Change(
                            path,
                            null,
                            wanted,
                            wanted.version(),
                            Math.max(0, wanted.childrenCreated() - children.getOrDefault(path, 0)))
                    : update(path, old, wanted, newChildren.getOrDefault(path, 0), isRoot && isTop);
            if (change.operations() > 0) {
                changes.put(path, change);
            }
        });
        return new Plan(
                childrenFirst(target).stream()
                        .filter(path -> !source.containsKey(path) || created.contains(path))
                        .toList(),
                changes);
    }

    private static List<String> childrenFirst(Map<String, Znode> tree) {
        List<String> paths = new ArrayList<>(tree.keySet());
        Collections.reverse(paths);
        return paths;
    }

    private static boolean canBecome(Znode old, Znode wanted, int newChildren) {
        return (old.version() < wanted.version()
                        || (old.version() == wanted.version() && old.data().equals(wanted.data())))
                && old.childrenCreated() + newChildren <= wanted.childrenCreated();
    }

    private static Change update(String path, Znode old, Znode wanted, int newChildren, boolean isRoot) {
        // The root is empty from the start, and could get the data null only together with a higher version.
        boolean hasData = old.data().equals(wanted.data())
                || (isRoot && old.data().length() <= 0 && wanted.data().length() <= 0);
        return new Change(
                path,
                old,
                wanted,
                Math.max(wanted.version() - old.version(), hasData ? 0 : 1),
                Math.max(0, wanted.childrenCreated() - old.childrenCreated() - newChildren));
    }

    boolean isEmpty() {
        return deletions.isEmpty() && changes.isEmpty();
    }

    long operations() {
        return deletions.size()
                + changes.values().stream().mapToLong(Change::operations).sum();
    }

    /** The same for a target that may raise the counts of a znode in one step. */
    long operations(boolean raisesCounts) {
        return operations()
                - (raisesCounts
                        ? changes.values().stream()
                                .mapToLong(each -> Math.max(0, each.countingOperations() - 1))
                                .sum()
                        : 0);
    }

    long creations() {
        return changes.values().stream().filter(each -> each.old() == null).count();
    }

    /** The znodes that differ. */
    SortedSet<String> paths() {
        SortedSet<String> paths = new TreeSet<>(changes.keySet());
        paths.addAll(deletions);
        return paths;
    }

    /** All that the copy needs within the tree. {@code target} is the one that the plan was made for. */
    void forEachNeed(Map<String, Znode> target, Consumer<Need> action) {
        for (String path : deletions) {
            if (!path.equals(Tree.TOP)) {
                String parent = Tree.parent(path);
                action.accept(new Need(
                        parent, Objects.requireNonNull(target.get(parent)).acl(), Perms.DELETE));
            }
        }
        changes.forEach((path, change) -> {
            List<ACL> acl = change.wanted().acl();
            action.accept(new Need(path, acl, Perms.READ));
            if (acl.stream().anyMatch(entry -> entry.getId().getScheme().equals("digest"))) {
                // Otherwise the target would hide the hashes from the next run.
                action.accept(new Need(path, acl, Perms.ADMIN));
            }
            if (change.old() != null && !change.old().acl().equals(acl)) {
                action.accept(new Need(path, change.old().acl(), Perms.ADMIN));
            }
            if (change.writes() > 0) {
                action.accept(new Need(path, change.aclMeanwhile(), Perms.WRITE));
            }
            if (change.spareChildren() > 0) {
                action.accept(new Need(path, change.aclMeanwhile(), Perms.CREATE));
                action.accept(new Need(path, change.aclMeanwhile(), Perms.DELETE));
            }
            if (change.old() == null && !path.equals(Tree.TOP)) {
                String parent = Tree.parent(path);
                Change ofParent = changes.get(parent);
                action.accept(new Need(
                        parent,
                        ofParent == null
                                ? Objects.requireNonNull(target.get(parent)).acl()
                                : ofParent.aclMeanwhile(),
                        Perms.CREATE));
            }
        });
    }
}
