package io.lockservice.zookeeper.copy;

import io.lockservice.zookeeper.copy.Ensemble.Reply;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Reads a tree, one level after the other. Its programs may change it meanwhile. */
final class TreeReader {
    /** The progress moves after this many znodes. */
    private static final int SLICE = 10_000;

    /** Data up to this length cost less in a multi than a request of their own for the ACL does. */
    private static final int SMALL_BYTES = 2 << 10;

    private final Ensemble ensemble;
    private final Address address;
    private final Tree earlier;
    private final Progress progress;
    private final Tree tree = Tree.empty();
    private final Window window = new Window();

    /** Most znodes share a few ACLs. */
    private final Map<List<ACL>, List<ACL>> acls = new ConcurrentHashMap<>();

    /** The replies for one znode. The client's thread fills them in, and the reader looks only when the window is empty. */
    private static final class Visit {
        final String path;
        final @Nullable Znode known;
        boolean hasStat;
        Code code = Code.OK;
        boolean isEphemeral;
        boolean hasChildren;
        int length;
        List<ACL> acl = List.of();
        Znode.Stamp stamp = new Znode.Stamp(0, 0, 0, 0);
        Znode.@Nullable Data data;
        long version;
        long childrenCreated;
        List<String> children = List.of();

        Visit(String path, Tree earlier) {
            this.path = path;
            known = earlier.znodes().get(path);
        }

        /** Whether a later reply is good. A znode that was created again since the first one counts as gone. */
        boolean accepts(Reply<?> reply) {
            if (code == Code.OK) {
                code = reply.isOk() && reply.stat().getCzxid() != stamp.czxid() ? Code.NONODE : reply.code();
            }
            return code == Code.OK;
        }
    }

    private TreeReader(Ensemble ensemble, Address address, Tree earlier, Progress progress) {
        this.ensemble = ensemble;
        this.address = address;
        this.earlier = earlier;
        this.progress = progress;
    }

    /** Takes from {@code earlier} the ACLs and the data that are unchanged by their stats. */
    static Tree read(Ensemble ensemble, Address address, Tree earlier, Progress progress) {
        TreeReader reader = new TreeReader(ensemble, address, earlier, progress);
        List<Visit> level = List.of(new Visit(Tree.TOP, earlier));
        while (!level.isEmpty()) {
            level = reader.readLevel(level);
        }
        return reader.tree;
    }

    /** The stat comes first, because it tells how large the data are. Returns the next level. */
    private List<Visit> readLevel(List<Visit> level) {
        List<Visit> next = new ArrayList<>();
        for (int from = 0; from < level.size(); from += SLICE) {
            List<Visit> slice = level.subList(from, Math.min(level.size(), from + SLICE));
            readStats(slice);
            Batch<Visit> batch = new Batch<>(window, this::readData);
            for (Visit visit : slice) {
                boolean isWanted = visit.code == Code.OK && !visit.isEphemeral;
                if (isWanted && visit.data == null) {
                    batch.add(visit, bytes(visit, visit.length));
                }
                if (isWanted && visit.hasChildren) {
                    window.start(0, () -> readChildren(visit));
                }
            }
            batch.finish();
            slice.forEach(visit -> add(visit, next));
            progress.add(slice.size());
        }
        return next;
    }

    /** No multi reads an ACL, so each takes a request. For a known znode, the stat that comes with its data shows that it needs none. */
    private void readStats(List<Visit> visits) {
        Batch<Visit> again = new Batch<>(
                window,
                some -> forEachData(some, (visit, reply) -> {
                    if (reply.isOk()
                            && visit.known != null
                            && visit.known.stamp().hasAclOf(reply.stat())) {
                        note(visit, visit.known.acl(), reply.stat());
                    }
                }));
        for (Visit visit : visits) {
            if (visit.known != null && visit.known.data().length() <= SMALL_BYTES) {
                again.add(visit, bytes(visit, visit.known.data().length()));
            }
        }
        again.finish();
        // Requests that start together share their system calls, and wake this thread only once.
        Batch<Visit> fresh = new Batch<>(
                window,
                some -> CompletableFuture.allOf(some.stream().map(this::readAcl).toArray(CompletableFuture<?>[]::new)));
        visits.stream().filter(visit -> !visit.hasStat).forEach(visit -> fresh.add(visit, 0));
        fresh.finish();
    }

    private long bytes(Visit visit, int ofData) {
        return ofData + 3L * (address.top().length() + visit.path.length());
    }

    private CompletableFuture<?> readAcl(Visit visit) {
        return ensemble.acl(address.resolve(visit.path)).thenAccept(reply -> {
            visit.code = reply.code();
            // The scheme auth can leave an entry twice in an ACL, and no server would take it so.
            List<ACL> shared = acls.computeIfAbsent(
                    Objects.requireNonNullElse(reply.value(), List.of()),
                    acl -> new ArrayList<>(new LinkedHashSet<>(acl)));
            note(visit, shared, reply.stat());
        });
    }

    private static void note(Visit visit, List<ACL> acl, Stat stat) {
        visit.hasStat = true;
        visit.acl = acl;
        visit.stamp = Znode.Stamp.of(stat);
        visit.isEphemeral = stat.getEphemeralOwner() != 0;
        visit.hasChildren = stat.getNumChildren() > 0;
        visit.length = stat.getDataLength();
        visit.version = Integer.toUnsignedLong(stat.getVersion());
        visit.childrenCreated = Znode.childrenCreated(stat);
        Znode known = visit.known;
        if (known != null
                && known.stamp().hasAclOf(stat)
                && known.stamp().mzxid() == stat.getMzxid()
                && known.version() == visit.version) {
            visit.data = known.data();
        }
    }

    private CompletableFuture<?> readData(List<Visit> visits) {
        return forEachData(visits, (visit, reply) -> {
            if (visit.accepts(reply)) {
                visit.data = Znode.Data.of(reply.value());
                visit.version = Integer.toUnsignedLong(reply.stat().getVersion());
            }
        });
    }

    private CompletableFuture<?> forEachData(List<Visit> visits, BiConsumer<Visit, Reply<byte[]>> action) {
        List<String> paths =
                visits.stream().map(visit -> address.resolve(visit.path)).toList();
        return ensemble.data(paths).thenAccept(replies -> {
            for (int i = 0; i < visits.size(); i++) {
                action.accept(visits.get(i), replies.get(i));
            }
        });
    }

    private CompletableFuture<?> readChildren(Visit visit) {
        return ensemble.children(address.resolve(visit.path)).thenAccept(reply -> {
            if (visit.accepts(reply)) {
                Znode.Stamp first = visit.stamp;
                visit.stamp = new Znode.Stamp(
                        first.czxid(), first.mzxid(), reply.stat().getPzxid(), first.aversion());
                visit.children = Objects.requireNonNullElse(reply.value(), List.of());
                visit.childrenCreated = Znode.childrenCreated(reply.stat());
            }
        });
    }

    private void add(Visit visit, List<Visit> next) {
        if (visit.code == Code.NOAUTH) {
            tree.unreadable().add(visit.path);
        } else if (visit.code != Code.OK && visit.code != Code.NONODE) {
            throw Failure.of("Cannot read " + address.resolve(visit.path) + " at " + ensemble + ": " + visit.code
                    + ". The server's log may say why.");
        } else if (visit.isEphemeral) {
            tree.ephemeral().add(visit.path);
        } else if (visit.code == Code.OK) {
            Znode znode = new Znode(
                    Objects.requireNonNull(visit.data), visit.version, visit.childrenCreated, visit.acl, visit.stamp);
            tree.znodes().put(visit.path, visit.known != null && visit.known.equals(znode) ? visit.known : znode);
            if (!visit.path.equals(Tree.TOP)) {
                // A child that is newer than its parent's list was created again, and the parent's count lacks that.
                tree.znodes()
                        .computeIfPresent(
                                Tree.parent(visit.path),
                                (_, parent) ->
                                        znode.stamp().czxid() > parent.stamp().pzxid()
                                                ? parent.withOneMoreChildCreated()
                                                : parent);
            }
            visit.children.forEach(name -> addChild(visit.path + "/" + name, next));
            visit.children = List.of();
        }
    }

    private void addChild(String path, List<Visit> next) {
        try {
            PathUtils.validatePath(path);
        } catch (IllegalArgumentException refused) {
            tree.invalid().add(path);
            return;
        }
        if (!address.resolve(path).equals(Address.RESERVED)) {
            next.add(new Visit(path, earlier));
        }
    }
}
