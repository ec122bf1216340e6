package io.lockservice.server.zookeeper;

import io.lockservice.api.ProblemException;
import io.lockservice.server.admission.Limit;
import io.lockservice.server.driver.PathLengths;
import io.lockservice.server.zookeeper.wire.ErrorCode;
import io.lockservice.server.zookeeper.wire.ErrorReply;
import io.lockservice.server.zookeeper.wire.Reason;
import io.lockservice.share.FairLimiter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The watches of all clients of this replica, by path. As in ZooKeeper they are not replicated: a client sets them again when it connects. */
final class WatchManager {
    /** The kinds of watches, as bits. The first two end with their first notification. */
    static final int DATA = 1;

    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = 15;

    private static final int ONCE = DATA | CHILDREN;
    private static final int WATCH_BYTES = 400;

    /** By kind, so that an event visits only the watchers that it concerns. */
    private final Map<Watched, Set<Watcher>> watchers = new HashMap<>();

    private final PathLengths recursiveLengths = new PathLengths();
    private final ServerStats stats;
    private int watcherCount;
    private int pathCount;

    private record Watched(String path, int kind) {}

    WatchManager(ServerStats stats) {
        this.stats = stats;
    }

    /** The watches of one connection. */
    final class Watcher {
        private final RequestPipeline client;

        /** The kinds of watches at each path. */
        private final Map<String, Integer> paths = new HashMap<>();

        private final FairLimiter.Part bytes;
        private @Nullable Runnable leaveQuota;
        private boolean isClosed;

        Watcher(RequestPipeline client) {
            this.client = client;
            bytes = client.caller().share(Limit.WATCH_BYTES);
        }

        /** Throws an {@link ErrorReply} if the client has had its share of the watches. */
        void add(String path, int kind) {
            if (isClosed) {
                return;
            }
            if (!paths.containsKey(path)) {
                enterQuota();
                if (!bytes.take(bytesOf(path))) {
                    throw new ErrorReply(
                            ErrorCode.QUOTA_EXCEEDED,
                            Reason.WATCHES,
                            "the client has had its share of the memory for watches; give the replica more heap (-Xmx)");
                }

                stats.countWatches(1);
                watcherCount += paths.isEmpty() ? 1 : 0;
                pathCount += isWatched(path) ? 0 : 1;
            }
            if (kind == RECURSIVE && !has(path, RECURSIVE)) {
                recursiveLengths.count(path, 1);
            }
            paths.merge(path, kind, (had, more) -> had | more);
            watchers.computeIfAbsent(new Watched(path, kind), _ -> new LinkedHashSet<>(2))
                    .add(this);
        }

        private void enterQuota() {
            try {
                leaveQuota = leaveQuota == null ? client.caller().watch(() -> () -> {}) : leaveQuota;
            } catch (ProblemException tooMany) {
                throw ErrorReply.reported(client.caller(), tooMany.problem(), null);
            }
        }

        /** Whether it has a watch of one of these kinds. */
        boolean has(String path, int kinds) {
            return (paths.getOrDefault(path, 0) & kinds) != 0;
        }

        void remove(String path, int kinds) {
            int had = paths.getOrDefault(path, 0);
            if ((had & kinds) == 0) {
                return;
            }
            for (int kind = DATA; kind <= RECURSIVE; kind <<= 1) {
                if ((had & kinds & kind) != 0) {
                    watchers.computeIfPresent(
                            new Watched(path, kind), (_, all) -> all.remove(this) && all.isEmpty() ? null : all);
                }
            }
            if ((had & kinds & RECURSIVE) != 0) {
                recursiveLengths.count(path, -1);
            }
            if ((had & ~kinds) != 0) {
                paths.put(path, had & ~kinds);
                return;
            }
            paths.remove(path);
            bytes.give(bytesOf(path));
            stats.countWatches(-1);
            watcherCount -= paths.isEmpty() ? 1 : 0;
            pathCount -= isWatched(path) ? 0 : 1;
        }

        /** Ends all watches, also those that the request in progress still sets. */
        void close() {
            isClosed = true;
            List.copyOf(paths.keySet()).forEach(path -> remove(path, ANY));
            if (leaveQuota != null) {
                leaveQuota.run();
                leaveQuota = null;
            }
        }
    }

    private static long bytesOf(String path) {
        return WATCH_BYTES + 2L * path.length();
    }

    private boolean isWatched(String path) {
        for (int kind = DATA; kind <= RECURSIVE; kind <<= 1) {
            if (watchers.containsKey(new Watched(path, kind))) {
                return true;
            }
        }
        return false;
    }

    /** How many connections have a watch. */
    int watcherCount() {
        return watcherCount;
    }

    /** How many different paths are watched. */
    int pathCount() {
        return pathCount;
    }

    boolean isEmpty() {
        return watchers.isEmpty();
    }

    /** The paths above {@code path} that may have a recursive watch. */
    List<String> watchedAbove(String path) {
        return recursiveLengths.above(path);
    }

    /** The clients with a watch of one of these kinds at {@code path}. Ends those that notify only once. */
    Set<RequestPipeline> fire(String path, int kinds) {
        Set<RequestPipeline> clients = new LinkedHashSet<>();
        for (int kind = DATA; kind <= RECURSIVE; kind <<= 1) {
            Set<Watcher> all = (kinds & kind) == 0 ? null : watchers.get(new Watched(path, kind));
            for (Watcher watcher : all == null ? List.<Watcher>of() : List.copyOf(all)) {
                clients.add(watcher.client);
                watcher.remove(path, kind & ONCE);
            }
        }
        return clients;
    }
}
