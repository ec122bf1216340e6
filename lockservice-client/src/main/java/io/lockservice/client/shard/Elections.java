package io.lockservice.client.shard;

import io.lockservice.client.Session;
import io.lockservice.client.election.Candidate;
import io.lockservice.client.election.ElectionOptions;
import io.lockservice.client.election.LeaderElection;
import io.lockservice.client.election.Leadership;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One election for each shard that a member should own, all in one session. The next owner of a shard waits in the queue of its
 * lock until the previous owner has stopped. Any thread may ask what is owned; the rest runs on the client's event loop.
 */
final class Elections {
    private final Layout layout;
    private final ShardElection.Starter starter;
    private final Map<Integer, ShardElection> running = new ConcurrentHashMap<>();
    private final Map<Integer, Future<Void>> stopping = new HashMap<>();

    /** The shards that this member should own, each with the session for it. */
    private final Map<Integer, Session> wanted = new HashMap<>();

    Elections(Layout layout, ShardElection.Starter starter) {
        this.layout = layout;
        this.starter = starter;
    }

    /** Starts the elections of the full client. */
    static ShardElection.Starter of(ShardOwner owner, ElectionOptions options) {
        return (shard, lock, session) ->
                new OfOwner(LeaderElection.candidate(session, lock, new ForShard(owner, shard), options));
    }

    /** Becomes a candidate for these shards, and gives up all others. */
    void runFor(Set<Integer> shards, Session session) {
        wanted.clear();
        shards.forEach(shard -> wanted.put(shard, session));
        running.forEach(this::stopUnlessWanted);
        shards.forEach(this::startIfWanted);
    }

    void stopAll() {
        wanted.clear();
        running.forEach(this::stopUnlessWanted);
    }

    /** Does not start while the earlier work on the shard is still stopping. After a lost session, no lock prevents that. */
    private void startIfWanted(int shard) {
        Session session = wanted.get(shard);
        if (session != null && !running.containsKey(shard) && !stopping.containsKey(shard)) {
            running.put(shard, starter.start(shard, layout.lock(shard), session));
        }
    }

    private void stopUnlessWanted(int shard, ShardElection election) {
        if (!wanted.containsKey(shard)) {
            running.remove(shard);
            Future<Void> stopped = election.shutdown().otherwiseEmpty();
            stopping.put(shard, stopped);
            stopped.onComplete(_ -> {
                stopping.remove(shard);
                startIfWanted(shard);
            });
        }
    }

    /** Completes when the work has stopped on all shards that were given up so far. */
    Future<Void> stopped() {
        return Future.join(List.copyOf(stopping.values())).mapEmpty();
    }

    Optional<Leadership> leadership(int shard) {
        return Optional.ofNullable(running.get(shard)).flatMap(ShardElection::leadership);
    }

    SortedMap<Integer, Leadership> owned() {
        SortedMap<Integer, Leadership> owned = new TreeMap<>();
        running.forEach(
                (shard, election) -> election.leadership().ifPresent(leadership -> owned.put(shard, leadership)));
        return owned;
    }

    private record OfOwner(LeaderElection election) implements ShardElection {
        @Override
        public Future<Void> shutdown() {
            return election.shutdown();
        }

        @Override
        public Optional<Leadership> leadership() {
            return election.leadership();
        }
    }

    private record ForShard(ShardOwner owner, int shard) implements Candidate {
        @Override
        public void elected(Leadership leadership) throws Exception {
            owner.acquired(shard, leadership);
        }

        @Override
        public void revoked() throws Exception {
            owner.revoked(shard);
        }
    }
}
