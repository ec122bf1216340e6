package io.lockservice.server.zookeeper;

import io.lockservice.api.ProblemException;
import io.lockservice.share.Shares;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The watches of all clients of this replica, by path. As in ZooKeeper they are not replicated: a client sets them again when it connects. */
final class Watches {
    /** The kinds of watches, as bits. The first two end with their first notification. */
    static final int DATA = 1;

    static final int CHILDREN = 2;
    static final int PERSISTENT = 4;
    static final int RECURSIVE = 8;
    static final int ANY = 15;

    private static final int ONCE = DATA | CHILDREN;
    private static final int WATCH_BYTES = 300;

    private final Map<String, Map<Watcher, Integer>> byPath = new HashMap<>();
    private final Shares room;
    private final Traffic traffic;

    /** The watches take up to {@code mostBytes} of heap. */
    Watches(long mostBytes, Traffic traffic) {
        this.traffic = traffic;
        room = new Shares(mostBytes);
    }

    /** The watches of one connection. */
    final class Watcher {
        private final Client client;
        private final Set<String> paths = new HashSet<>();
        private final Shares.Part bytes;
        private @Nullable Runnable leaveQuota;
        private boolean isClosed;

        Watcher(Client client) {
            this.client = client;
            bytes = room.part(client.guest().party());
        }

        /** Throws a {@link Refusal} if the client has had its share of the watches. */
        void add(String path, int kind) {
            if (isClosed) {
                return;
            }
            if (!paths.contains(path)) {
                enterQuota();
                if (!bytes.take(bytesOf(path))) {
                    throw new Refusal(Code.QUOTA_EXCEEDED);
                }
                paths.add(path);
                traffic.countWatches(1);
            }
            byPath.computeIfAbsent(path, first -> new LinkedHashMap<>(2)).merge(this, kind, (had, more) -> had | more);
        }

        private void enterQuota() {
            try {
                leaveQuota = leaveQuota == null ? client.guest().watch() : leaveQuota;
            } catch (ProblemException tooMany) {
                throw new Refusal(Code.QUOTA_EXCEEDED);
            }
        }

        /** Whether it has a watch of one of these kinds. */
        boolean has(String path, int kinds) {
            return (byPath.getOrDefault(path, Map.of()).getOrDefault(this, 0) & kinds) != 0;
        }

        void remove(String path, int kinds) {
            Map<Watcher, Integer> all = byPath.get(path);
            if (all == null
                    || !all.containsKey(this)
                    || all.computeIfPresent(this, (self, had) -> (had & ~kinds) == 0 ? null : had & ~kinds) != null) {
                return;
            }
            if (all.isEmpty()) {
                byPath.remove(path);
            }
            paths.remove(path);
            bytes.give(bytesOf(path));
            traffic.countWatches(-1);
        }

        /** Ends all watches, also those that the request in progress still sets. */
        void close() {
            isClosed = true;
            List.copyOf(paths).forEach(path -> remove(path, ANY));
            if (leaveQuota != null) {
                leaveQuota.run();
                leaveQuota = null;
            }
        }
    }

    private static long bytesOf(String path) {
        return WATCH_BYTES + 2L * path.length();
    }

    boolean isEmpty() {
        return byPath.isEmpty();
    }

    /** The clients with a watch of one of these kinds at {@code path}. Ends those that notify only once. */
    Set<Client> fire(String path, int kinds) {
        Map<Watcher, Integer> all = byPath.get(path);
        if (all == null) {
            return Set.of();
        }
        Set<Client> clients = new LinkedHashSet<>();
        for (Watcher watcher : List.copyOf(all.keySet())) {
            if (watcher.has(path, kinds)) {
                clients.add(watcher.client);
                watcher.remove(path, kinds & ONCE);
            }
        }
        return clients;
    }
}
