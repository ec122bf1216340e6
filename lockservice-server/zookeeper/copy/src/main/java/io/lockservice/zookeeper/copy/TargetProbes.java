package io.lockservice.zookeeper.copy;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/** Finds what the target would refuse of a plan. It asks the target itself, with writes that cannot succeed. */
final class TargetProbes {
    /** No znode has this version, so a write that expects it changes nothing. */
    private static final int NO_VERSION = Integer.MIN_VALUE;

    private static final int MAX_NAMES_AT_ONCE = 256;
    private static final byte[] NO_DATA = {};

    private final Ensemble target;
    private final Address address;
    private final Plan plan;
    private final Findings findings;
    private final Window window = new Window();
    private final String name =
            "/" + Integer.toHexString(ThreadLocalRandom.current().nextInt());

    private TargetProbes(Ensemble target, Plan plan, Findings findings) {
        this.target = target;
        this.address = target.address();
        this.plan = plan;
        this.findings = findings;
    }

    static void check(Ensemble target, Tree tree, Plan plan, Findings findings) {
        TargetProbes probes = new TargetProbes(target, plan, findings);
        probes.checkData(probes.checkNames());
        probes.checkTop();
        probes.checkAcls(tree);
    }

    /** A limit is on the length of a path, its depth or its last name. In each order, all that follow an accepted path are within it. */
    private Set<String> checkNames() {
        List<String> created = plan.changes().values().stream()
                .filter(each -> each.old() == null)
                .map(Change::path)
                .toList();
        Set<String> refused = ConcurrentHashMap.newKeySet();
        List<ToIntFunction<String>> measures = List.of(
                TargetProbes::bytes,
                path -> (int) path.chars().filter(each -> each == '/').count(),
                path -> bytes(path.substring(path.lastIndexOf('/') + 1)));
        for (ToIntFunction<String> measure : measures) {
            NavigableMap<Integer, List<String>> bySize = created.stream()
                    .collect(Collectors.groupingBy(measure::applyAsInt, TreeMap::new, Collectors.toList()));
            Iterator<String> largestFirst = bySize.descendingMap().values().stream()
                    .flatMap(List::stream)
                    .iterator();
            AtomicBoolean isAccepted = new AtomicBoolean();
            for (int count = 1;
                    largestFirst.hasNext() && !isAccepted.get();
                    count = Math.min(2 * count, MAX_NAMES_AT_ONCE)) {
                for (int i = 0; i < count && largestFirst.hasNext(); i++) {
                    String path = largestFirst.next();
                    window.start(
                            0,
                            () -> target.probe(Op.setData(address.resolve(path), NO_DATA, -1))
                                    .thenAccept(code -> {
                                        if (code == Code.BADARGUMENTS) {
                                            refused.add(path);
                                        } else {
                                            isAccepted.set(true);
                                        }
                                    }));
                }
                window.await();
            }
        }
        findings.obstacle(
                "These paths are too long or too deep for the target. Shorten them, or delete the znodes in the source.",
                address,
                refused);
        return refused;
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private void checkData(Set<String> badNames) {
        List<Change> written = plan.changes().values().stream()
                .filter(each -> (each.old() == null || each.writes() > 0) && !badNames.contains(each.path()))
                .sorted(Comparator.comparingInt(each -> each.wanted().data().length()))
                .toList();
        // All before low fit, and none from high on. Usually the largest fits.
        int low = 0;
        int high = written.size();
        for (int next = high - 1; low < high; next = (low + high) / 2) {
            if (fits(written.get(next))) {
                low = next + 1;
            } else {
                high = next;
            }
        }
        if (low < written.size()) {
            findings.obstacle(
                    "The data of these znodes are too large for the target, with up to "
                            + Progress.number(written.getLast().wanted().data().length())
                            + " bytes. Raise files.maxContentBytes in a cell, or jute.maxbuffer in ZooKeeper.",
                    address,
                    written.subList(low, written.size()).stream()
                            .map(Change::path)
                            .toList());
        }
    }

    /** A server ends the connection if a request is too long. That can also happen by chance, but hardly twice. */
    private boolean fits(Change change) {
        byte[] data = new byte[Math.max(0, change.wanted().data().length())];
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return Window.result(target.setData(address.resolve(change.path()), data, NO_VERSION))
                                .code()
                        != Code.BADARGUMENTS;
            } catch (Interruption lost) {
                target.sync();
            }
        }
        return false;
    }

    private void checkTop() {
        Change top = plan.changes().get(Tree.TOP);
        if (top == null || top.old() != null) {
            return;
        }
        String parent = address.parent().top();
        String path = address.parent().resolve(name);
        Op create = create(path, Ids.OPEN_ACL_UNSAFE);
        Code code = Window.result(
                plan.deletions().contains(Tree.TOP) ? target.probe(create, Op.delete(path, -1)) : target.probe(create));
        if (code == Code.NONODE) {
            findings.obstacle("The target has no " + parent + ". Create it, or copy the tree from there.");
        } else if (code != Code.OK) {
            findings.obstacle("The target does not let the copy create " + address.top() + " (" + code
                    + "). Check the ACL of " + parent + ", and in a cell its own ACLs and quotas.");
        }
    }

    private void checkAcls(Tree tree) {
        String path = findPlace();
        if (path == null) {
            findings.obstacle(
                    "The target does not let the copy create a znode in " + address.top()
                            + " or above it. Give the copy's login that permission, in a cell also by the cell's own ACLs and quotas.");
            return;
        }
        Set<List<ACL>> acls = new HashSet<>();
        plan.changes().values().forEach(change -> acls.add(change.wanted().acl()));
        Map<List<ACL>, Code> validity = probeAll(acls, acl -> target.probe(create(path, acl)));
        Set<String> invalid = new HashSet<>();
        Set<String> schemes = new TreeSet<>();
        for (Change change : plan.changes().values()) {
            if (validity.get(change.wanted().acl()) != Code.OK) {
                invalid.add(change.path());
                change.wanted().acl().forEach(entry -> schemes.add(entry.getId().getScheme()));
            }
        }
        findings.obstacle(
                "The target does not accept the ACLs of these znodes, whose schemes are " + String.join(", ", schemes)
                        + ". It lacks a scheme, or an ACL is too long. Add the scheme to the target, or change the ACLs in the source.",
                address,
                invalid);

        Set<Grant> grants = new HashSet<>();
        plan.forEachNeed(tree.znodes(), need -> grants.add(new Grant(need.acl(), need.permission())));
        Map<Grant, Code> granted =
                probeAll(grants, grant -> target.probe(create(path, grant.asWrite()), Op.setData(path, NO_DATA, -1)));
        Set<String> denied = new HashSet<>();
        plan.forEachNeed(tree.znodes(), need -> {
            if (granted.get(new Grant(need.acl(), need.permission())) != Code.OK && !invalid.contains(need.path())) {
                denied.add(need.path());
            }
        });
        findings.obstacle(
                "Under the ACLs of these znodes, the copy's login at the target could not write or compare them. Log in there as a superuser, with --target-digest, --target-jaas or --target-config. A cell names them in zookeeper.superusers.",
                address,
                denied);
    }

    private record Grant(List<ACL> acl, int permission) {
        /** An ACL under which those may write who have the permission. A multi cannot try out every permission itself. */
        List<ACL> asWrite() {
            List<ACL> holders = acl.stream()
                    .filter(entry -> (entry.getPerms() & permission) != 0)
                    .map(entry -> new ACL(Perms.WRITE, entry.getId()))
                    .toList();
            return holders.isEmpty() ? Ids.READ_ACL_UNSAFE : holders;
        }
    }

    /** A path that the copy could create, in the top or as near to it as possible. */
    private @Nullable String findPlace() {
        for (Address at = address; ; at = at.parent()) {
            if (Window.result(target.probe(create(at.resolve(name), Ids.OPEN_ACL_UNSAFE))) == Code.OK) {
                return at.resolve(name);
            } else if (at.isRoot()) {
                return null;
            }
        }
    }

    private <T> Map<T, Code> probeAll(Set<T> questions, Function<T, CompletableFuture<Code>> probe) {
        Map<T, Code> answers = new ConcurrentHashMap<>();
        questions.forEach(each -> window.start(0, () -> probe.apply(each).thenAccept(code -> answers.put(each, code))));
        window.await();
        return answers;
    }

    private static Op create(String path, List<ACL> acl) {
        return Op.create(path, NO_DATA, acl, CreateMode.PERSISTENT);
    }
}
