package io.lockservice.zookeeper.copy;

import io.lockservice.zookeeper.copy.Ensemble.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a plan. Each step begins when the one before has succeeded for all znodes. So wherever the copy stops, no data are under an
 * ACL that is wider than their own, and the next plan goes on from there.
 */
final class PlanWriter {
    private static final byte[] NO_DATA = {};

    private final Ensemble source;
    private final Ensemble target;
    private final Progress progress;
    private final Window window = new Window();
    private final String spareName =
            "/" + Integer.toHexString(ThreadLocalRandom.current().nextInt());

    /** The znodes that are gone from the source, or have another ACL, since the plan was made. The next run copies them. */
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();

    private long aclWrites;

    private interface Write {
        Op of(Change change, byte @Nullable [] data);
    }

    private PlanWriter(Ensemble source, Ensemble target, Progress progress) {
        this.source = source;
        this.target = target;
        this.progress = progress;
    }

    /** {@code skipped} counts the znodes that are left to the next run. */
    record Result(int skipped, long aclWrites) {}

    static Result write(Plan plan, Ensemble source, Ensemble target, boolean raisesCounts, Progress progress) {
        PlanWriter writer = new PlanWriter(source, target, progress);
        Collection<Change> changes = plan.changes().values();
        writer.delete(plan.deletions());
        writer.setAcls(changes, Change::setsAclFirst, Change::aclMeanwhile);
        writer.create(changes);
        writer.raiseCounts(changes, raisesCounts);
        writer.writeData(changes);
        writer.setAcls(changes, Change::setsAclLast, change -> change.wanted().acl());
        return new Result(writer.skipped.size(), writer.aclWrites);
    }

    private void delete(List<String> paths) {
        Batch<Op> batch = new Batch<>(window, this::send);
        paths.forEach(path ->
                batch.add(Op.delete(inTarget(path), -1), 3L * inTarget(path).length()));
        batch.finish();
    }

    private void setAcls(Collection<Change> changes, Predicate<Change> isDue, Function<Change, List<ACL>> acl) {
        for (Change change : changes) {
            if (isDue.test(change) && !skipped.contains(change.path())) {
                aclWrites++;
                String path = inTarget(change.path());
                window.start(
                        0, () -> target.setAcl(path, acl.apply(change)).thenAccept(reply -> check(reply, path, 1)));
            }
        }
        window.await();
    }

    /** Each znode gets its final ACL at once. If it needs further writes, the last of them brings its data. */
    private void create(Collection<Change> changes) {
        Map<Long, List<Change>> levels = changes.stream()
                .filter(change -> change.old() == null)
                .collect(Collectors.groupingBy(
                        change -> change.path()
                                .chars()
                                .filter(each -> each == '/')
                                .count(),
                        TreeMap::new,
                        Collectors.toList()));
        Batch<Change> batch = new Batch<>(
                window,
                some -> sendWithData(
                        some,
                        change -> change.writes() == 0,
                        (change, data) -> Op.create(
                                inTarget(change.path()), data, change.wanted().acl(), CreateMode.PERSISTENT)));
        for (List<Change> level : levels.values()) {
            for (Change change : level) {
                if (!change.path().equals(Tree.TOP) && skipped.contains(Tree.parent(change.path()))) {
                    skipped.add(change.path());
                } else {
                    batch.add(
                            change,
                            bytes(change)
                                    + (change.writes() == 0
                                            ? change.wanted().data().length()
                                            : 0));
                }
            }
            batch.finish();
        }
    }

    private void raiseCounts(Collection<Change> changes, boolean inOneStep) {
        // The next run creates these children, and needs their numbers.
        Map<String, Long> skippedChildren = skipped.stream()
                .filter(path -> !path.equals(Tree.TOP))
                .collect(Collectors.groupingBy(Tree::parent, Collectors.counting()));
        Batch<Op> batch = new Batch<>(window, this::send);
        for (Change change : changes) {
            if (skipped.contains(change.path()) || change.countingOperations() == 0) {
                continue;
            }
            String path = inTarget(change.path());
            long bytes = bytes(change);
            if (inOneStep) {
                long version = change.writes() > 1 ? change.firstVersion() + change.writes() - 1 : 0;
                long number = change.spareChildren() > 0
                        ? change.wanted().childrenCreated() - skippedChildren.getOrDefault(change.path(), 0L)
                        : 0;
                batch.add(Ensemble.raiseCounts(path, version, number), 2 * bytes);
                continue;
            }
            for (long i = 0; i < change.writes() - 1; i++) {
                batch.add(Op.setData(path, NO_DATA, (int) (change.firstVersion() + i)), bytes);
            }
            String spare = inTarget(change.path() + spareName);
            for (long i = 0; i < change.spareChildren(); i++) {
                // Both are in one multi, so the child never exists.
                batch.addTogether(
                        List.of(
                                Op.create(spare, NO_DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                                Op.delete(spare, -1)),
                        2 * bytes);
            }
        }
        batch.finish();
    }

    private void writeData(Collection<Change> changes) {
        Batch<Change> batch = new Batch<>(window, some -> sendWithData(some, _ -> true, this::lastWrite));
        for (Change change : changes) {
            if (change.writes() > 0 && !skipped.contains(change.path())) {
                batch.add(change, bytes(change) + change.wanted().data().length());
            }
        }
        batch.finish();
    }

    private Op lastWrite(Change change, byte @Nullable [] data) {
        return Op.setData(inTarget(change.path()), data, (int) (change.firstVersion() + change.writes() - 1));
    }

    /**
     * Reads data from the source again. They may be newer than the plan; the next run then finds a higher version. But they must not go
     * under an ACL that the source has changed since.
     */
    private CompletableFuture<?> sendWithData(List<Change> changes, Predicate<Change> needsData, Write write) {
        List<String> paths = changes.stream()
                .filter(needsData)
                .map(change -> source.address().resolve(change.path()))
                .toList();
        return source.data(paths).thenCompose(all -> {
            Iterator<Reply<byte[]>> replies = all.iterator();
            List<Op> operations = new ArrayList<>();
            long bytes = 0;
            for (Change change : changes) {
                Reply<byte[]> reply = needsData.test(change) ? replies.next() : null;
                if (reply == null) {
                    operations.add(write.of(change, NO_DATA));
                } else if (reply.isOk() && change.wanted().stamp().hasAclOf(reply.stat())) {
                    operations.add(write.of(change, reply.value()));
                    bytes += reply.stat().getDataLength();
                } else {
                    skipped.add(change.path());
                }
            }
            // Data that have grown since the plan must not make a multi too long.
            return operations.size() > 1 && bytes <= 2 * Batch.BYTES
                    ? send(operations)
                    : CompletableFuture.allOf(
                            operations.stream().map(this::sendAlone).toArray(CompletableFuture<?>[]::new));
        });
    }

    /** A multi around large data could make the request too long. */
    private CompletableFuture<Void> sendAlone(Op operation) {
        return target.write(operation).thenAccept(reply -> check(reply, operation.getPath(), 1));
    }

    private CompletableFuture<Void> send(List<Op> operations) {
        return target.multi(operations)
                .thenAccept(reply -> check(
                        reply,
                        operations
                                .get(Objects.requireNonNullElse(reply.value(), 0))
                                .getPath(),
                        operations.size()));
    }

    private void check(Reply<?> reply, String path, int operations) {
        String advice = switch (reply.code()) {
            case OK -> null;
            // The server deletes an empty container by itself.
            case NONODE -> throw new Interruption(path + " or its parent has vanished from the target");
            case NODEEXISTS, BADVERSION, NOTEMPTY -> "Another client writes to the target. Stop it";
            case QUOTAEXCEEDED -> "Raise the quota that the target's log names, or its heap";
            case NOAUTH -> "Give the copy's login the permission, in a cell also by the cell's own ACLs";
            default -> "The target's log may say why. Remove the cause";
        };
        if (advice != null) {
            throw Failure.of("The target has rejected the write of " + path + ": " + reply.code() + ". " + advice
                    + ", and repeat the copy. It resumes where it stopped.");
        }
        progress.add(operations);
    }

    private String inTarget(String path) {
        return target.address().resolve(path);
    }

    /** At least what an operation takes without its data. A cell stores each entry of an ACL once more for each of its permissions. */
    private long bytes(Change change) {
        long bytes = 64 + 3L * inTarget(change.path()).length();
        for (ACL entry : change.wanted().acl()) {
            bytes += 6L * (16 + entry.getId().getId().length());
        }
        return bytes;
    }
}
