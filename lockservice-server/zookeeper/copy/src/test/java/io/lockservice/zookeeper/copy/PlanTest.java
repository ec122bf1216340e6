package io.lockservice.zookeeper.copy;

import static io.lockservice.zookeeper.copy.Clients.bytes;
import static io.lockservice.zookeeper.copy.Clients.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final List<ACL> OPEN = Ids.OPEN_ACL_UNSAFE;
    private static final List<List<ACL>> ACLS =
            List.of(OPEN, Ids.READ_ACL_UNSAFE, only("a:1"), only("b:2"), only("a:1", "b:2"));

    private static Znode znode(String data, long version, long childrenCreated, List<ACL> acl) {
        return new Znode(Znode.Data.of(bytes(data)), version, childrenCreated, acl, new Znode.Stamp(0, 0, 0, 0));
    }

    /** A tree that changes by ZooKeeper's rules. */
    private static final class Model {
        final NavigableMap<String, Znode> znodes = new TreeMap<>();

        Znode get(String path) {
            return Objects.requireNonNull(znodes.get(path), path);
        }

        void create(String path, Znode.Data data, List<ACL> acl) {
            assertNull(znodes.put(path, new Znode(data, 0, 0, acl, new Znode.Stamp(0, 0, 0, 0))));
            if (!path.equals(Tree.TOP)) {
                znodes.put(Tree.parent(path), get(Tree.parent(path)).withOneMoreChildCreated());
            }
        }

        boolean isLeaf(String path) {
            return znodes.subMap(path + "/", path + "0").isEmpty();
        }

        void delete(String path) {
            assertTrue(isLeaf(path), path);
            assertNotNull(znodes.remove(path));
        }

        void set(String path, Znode.Data data, long writes, long spareChildren, List<ACL> acl) {
            Znode old = get(path);
            znodes.put(
                    path,
                    new Znode(
                            writes > 0 ? data : old.data(),
                            old.version() + writes,
                            old.childrenCreated() + spareChildren,
                            acl,
                            old.stamp()));
        }

        /** Few names and few data, so that znodes are often created again as they were. */
        void changeAtRandom(Random random, int steps) {
            for (int i = 0; i < steps; i++) {
                Znode.Data data = Znode.Data.of(random.nextInt(3) == 0 ? null : bytes("x".repeat(random.nextInt(3))));
                List<ACL> acl = ACLS.get(random.nextInt(ACLS.size()));
                if (znodes.isEmpty()) {
                    create(Tree.TOP, data, acl);
                }
                String path = List.copyOf(znodes.keySet()).get(random.nextInt(znodes.size()));
                String child = path + List.of("/a", "/a-b", "/c").get(random.nextInt(3));
                int kind = random.nextInt(4);
                if (kind == 0) {
                    set(path, data, random.nextInt(3), 0, acl);
                } else if (kind == 1 && !znodes.containsKey(child)) {
                    create(child, data, acl);
                } else if (kind == 2 && isLeaf(path) && znodes.size() > 1) {
                    delete(path);
                }
            }
        }

        void apply(Plan plan) {
            plan.deletions().forEach(this::delete);
            plan.changes().forEach((path, change) -> {
                if (change.old() == null) {
                    create(
                            path,
                            change.writes() == 0 ? change.wanted().data() : Znode.Data.of(null),
                            change.wanted().acl());
                }
                set(
                        path,
                        change.wanted().data(),
                        change.writes(),
                        change.spareChildren(),
                        change.wanted().acl());
            });
        }
    }

    @Test
    void aPlanMakesAnyTreeEqualToAnyOther() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            Model source = new Model();
            Model target = new Model();
            source.changeAtRandom(random, 1 + random.nextInt(60));
            target.changeAtRandom(random, random.nextInt(60));
            target.apply(Plan.of(source.znodes, target.znodes, false));
            assertEquals(source.znodes, target.znodes);
            assertTrue(Plan.of(source.znodes, target.znodes, false).isEmpty());
        }
    }

    @Test
    void aRepeatTouchesOnlyWhatHasChanged() {
        Random random = new Random(2);
        Model source = new Model();
        Model target = new Model();
        for (int round = 0; round < 300; round++) {
            Map<String, Znode> before = new HashMap<>(source.znodes);
            source.changeAtRandom(random, 4);
            Plan plan = Plan.of(source.znodes, target.znodes, false);
            assertFalse(plan.deletions().contains(Tree.TOP));
            for (String path : plan.paths()) {
                boolean isBelowNew = !path.equals(Tree.TOP) && plan.deletions().contains(Tree.parent(path));
                assertTrue(isBelowNew || !Objects.equals(before.get(path), source.znodes.get(path)), path);
            }
            target.apply(plan);
            assertEquals(source.znodes, target.znodes);
        }
    }

    @Test
    void theRootIsNeverDeleted() {
        NavigableMap<String, Znode> source = new TreeMap<>(Map.of(Tree.TOP, znode("new", 1, 0, OPEN)));
        Model target = new Model();
        target.znodes.put(Tree.TOP, znode("old", 4, 1, OPEN));
        target.apply(Plan.of(source, target.znodes, true));
        assertEquals(znode("new", 5, 1, OPEN), target.get(Tree.TOP));
        assertTrue(Plan.of(source, target.znodes, true).isEmpty());
    }

    @Test
    void dataChangeUnderTheNarrowerAcl() {
        assertEquals(only("a:1"), meanwhile(OPEN, only("a:1")));
        assertEquals(only("a:1"), meanwhile(only("a:1"), OPEN));
        assertEquals(only("b:2"), meanwhile(only("a:1", "b:2"), only("b:2")));
        assertEquals(Ids.CREATOR_ALL_ACL, meanwhile(only("a:1"), only("b:2")));
        // Who may change an ACL can let themselves read.
        assertEquals(Ids.CREATOR_ALL_ACL, meanwhile(only("a:1"), Ids.READ_ACL_UNSAFE));
    }

    private static List<ACL> meanwhile(List<ACL> old, List<ACL> wanted) {
        return new Change("/a", znode("old", 0, 0, old), znode("new", 1, 0, wanted), 1, 0).aclMeanwhile();
    }

    @Test
    void theNextSequentialNumberOutlastsTheOverflowOfCversion() {
        Stat stat = new Stat();
        stat.setNumChildren(3);
        stat.setCversion((int) (2 * 2_000_000_000L - 3));
        assertEquals(2_000_000_000L, Znode.childrenCreated(stat));
    }
}
