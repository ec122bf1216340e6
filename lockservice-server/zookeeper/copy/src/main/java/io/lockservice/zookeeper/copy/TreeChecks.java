package io.lockservice.zookeeper.copy;

import io.lockservice.zookeeper.copy.Ensemble.Reply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;

/** Finds what the two trees themselves have against a copy, and what a copy loses. */
final class TreeChecks {
    private static final String QUOTAS = Address.RESERVED + "/quota";
    private static final String LIMITS = "/zookeeper_limits";

    private static final Pattern CELL_QUOTA =
            Pattern.compile("(?m)^quotas\\.(\\w+(?:Nodes|Bytes)|nodes)=([0-9]{1,18})$");

    private TreeChecks() {}

    static void check(Ensemble source, Tree from, Ensemble target, Tree to, boolean isFinal, Findings findings) {
        checkReading(source, from, findings);
        checkReading(target, to, findings);
        if (isFinal) {
            findings.obstacle(
                    "Applications still use the source: it has ephemeral znodes. Stop the applications, and wait until their sessions have closed or expired.",
                    source.address(),
                    from.ephemeral());
        } else {
            findings.warning(
                    "Ephemeral znodes are not copied. Their programs create them again.",
                    source.address(),
                    from.ephemeral());
        }
        findings.obstacle(
                "Applications use the target: it has ephemeral znodes. Check that SOURCE and TARGET are not swapped. Otherwise, stop those applications, and wait until their sessions have closed or expired.",
                target.address(),
                to.ephemeral());
        if (target.address().isRoot() && from.znodes().containsKey(Address.RESERVED)) {
            findings.obstacle(
                    "This znode would replace the target's own " + Address.RESERVED + ". Give the target a chroot.",
                    source.address(),
                    List.of(Address.RESERVED));
        }
    }

    private static void checkReading(Ensemble side, Tree tree, Findings findings) {
        String remedy = " Give the copy a login that has it, or that of a superuser: --" + side.side() + "-digest, --"
                + side.side() + "-jaas or --" + side.side() + "-config.";
        findings.obstacle(
                "The " + side.side()
                        + " does not show these znodes, or what is below them, without the permission READ." + remedy,
                side.address(),
                tree.unreadable());
        findings.obstacle(
                "The " + side.side() + " hides the digests in the ACLs of these znodes without the permission ADMIN."
                        + remedy,
                side.address(),
                tree.znodes().entrySet().stream()
                        .filter(each -> each.getValue().acl().stream().anyMatch(TreeChecks::isHidden))
                        .map(Map.Entry::getKey)
                        .toList());
        findings.obstacle(
                "These names in the " + side.side()
                        + " have characters that ZooKeeper no longer allows. Delete the znodes with an old client.",
                side.address(),
                tree.invalid());
    }

    private static boolean isHidden(ACL entry) {
        return entry.getId().getScheme().equals("digest")
                && entry.getId().getId().endsWith(":x");
    }

    /** Two ensembles do not create a znode with the same zxid in the same millisecond. */
    static void refuseOverlap(Ensemble source, Tree from, Ensemble target) {
        String first = source.address().top();
        String second = target.address().top();
        Optional<String> sample = from.znodes().keySet().stream()
                .map(source.address()::resolve)
                .filter(path -> !path.equals("/"))
                .findFirst();
        if (sample.isPresent() && (Address.isWithin(first, second) || Address.isWithin(second, first))) {
            Reply<?> here = Window.result(source.acl(sample.get()));
            Reply<?> there = Window.result(target.acl(sample.get()));
            if (here.isOk()
                    && there.isOk()
                    && here.stat().getCzxid() == there.stat().getCzxid()
                    && here.stat().getCtime() == there.stat().getCtime()) {
                throw Failure.obstacles(
                        "SOURCE and TARGET are the same ensemble, and their trees overlap. Check the addresses. Nothing was written.");
            }
        }
    }

    /** No request tells a container or a TTL node from a persistent znode. So this finds out whether the source can have any. */
    static void warnOfLifetimes(Ensemble source, Findings findings) {
        if (source.isOldest()) {
            return;
        }
        findings.warning("If the tree has containers, they become persistent: no request tells which znodes they are.");
        Op create = Op.create(
                Address.RESERVED + "/none/none", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, 1);
        // A cell has none, and would log the probe as a client's mistake.
        if (!source.isCell() && Window.result(source.probe(create)) != Code.UNIMPLEMENTED) {
            findings.warning(
                    "The source allows TTL nodes. They become persistent, because no request tells which znodes they are. Delete them in the target when their time is over. A cell cannot create any.");
        }
    }

    /** Names the top of each protected subtree. ZooKeeper's protocol does not show whether the cell's own ACLs protect it. */
    static void warnOfHttp(Ensemble target, Tree tree, Findings findings) {
        Predicate<String> isProtected = path -> {
            Znode znode = tree.znodes().get(path);
            return znode != null && !znode.acl().containsAll(Ids.OPEN_ACL_UNSAFE);
        };
        findings.warning(
                "The ACLs of these znodes, and of those below them, do not apply to the cell's HTTP callers. Close the tree with lockctl acl rule, unless you have done so. After a run, lockctl acl check names what is open.",
                target.address(),
                tree.znodes().keySet().stream()
                        .filter(path -> isProtected.test(path)
                                && (path.equals(Tree.TOP) || !isProtected.test(Tree.parent(path))))
                        .toList());
    }

    /** Compares the tree alone with the quotas that a cell reports. It does not see what else the cell has. */
    static void checkQuotasOfCell(Ensemble target, Tree tree, Findings findings) {
        long bytes = tree.znodes().values().stream()
                .mapToLong(each -> Math.max(0, each.data().length()))
                .sum();
        Matcher quota = CELL_QUOTA.matcher(target.conf());
        while (quota.find()) {
            boolean isOfBytes = quota.group(1).endsWith("Bytes");
            long needed = isOfBytes ? bytes : tree.znodes().size();
            if (needed > Long.parseLong(quota.group(2))) {
                String text = "The tree has " + Progress.number(needed) + (isOfBytes ? " bytes" : " znodes")
                        + ", which is above the cell's " + quota.group() + ". Raise it in cell.yaml";
                if (quota.group(1).startsWith("principal")) {
                    findings.warning(text + ", unless the copy is an operator.");
                } else {
                    findings.obstacle(text + ".");
                }
            }
        }
    }

    /** Names the znodes in the tree, or above it, that have a quota. */
    static void warnOfQuotas(Ensemble side, String text, Progress progress, Findings findings) {
        String top = side.address().top();
        List<String> limited =
                TreeReader.read(side, new Address(List.of(), QUOTAS), Tree.empty(), progress).znodes().keySet().stream()
                        .filter(path -> path.endsWith(LIMITS))
                        .map(Tree::parent)
                        .filter(path -> Address.isWithin(path, top) || Address.isWithin(top, path))
                        .toList();
        findings.warning(text, new Address(List.of(), "/"), limited);
    }
}
