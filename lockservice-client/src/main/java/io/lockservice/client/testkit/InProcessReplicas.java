package io.lockservice.client.testkit;

import io.lockservice.client.internal.log.PlainLog;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.EmbeddedCell;
import io.lockservice.server.ReplicaServer;
import io.lockservice.server.config.CellConfig;
import io.lockservice.text.HostPort;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a cell, controlled as if each were a process of its own. All methods block, so they must not be
 * called on an event loop.
 */
final class InProcessReplicas {
    /** The role of the leader in {@link ReplicaStatus}. */
    private static final String LEADER = "leader";

    private static final System.Logger LOG = PlainLog.of(LockServiceCell.class);

    private final CellConfig config;
    private final TemporaryDirectory data;
    private final Map<Integer, ReplicaServer> running = new ConcurrentSkipListMap<>();
    private final Map<Integer, Pause> pauses = new ConcurrentSkipListMap<>();

    private InProcessReplicas(CellConfig config, TemporaryDirectory data, List<ReplicaServer> started) {
        this.config = config;
        this.data = data;
        started.forEach(each -> running.put(each.id(), each));
    }

    static InProcessReplicas start(CellConfig config, TemporaryDirectory data) {
        EmbeddedCell cell = BoundedWaits.await(
                EmbeddedCell.start(config, data.directory(), InProcessReplicas::failed), "starting the cell");
        return new InProcessReplicas(config, data, cell.replicas());
    }

    private static void failed(Throwable cause) {
        LOG.log(System.Logger.Level.ERROR, "a replica of the test cell stopped because of an error", cause);
    }

    CellConfig config() {
        return config;
    }

    List<Integer> ids() {
        return config.replicas().stream().map(CellConfig.Member::id).toList();
    }

    List<String> urls() {
        return config.replicas().stream()
                .map(each -> HostPort.url(config.isHttps(), each.host(), each.http()))
                .toList();
    }

    List<String> dnsServers() {
        return config.replicas().stream()
                .map(each -> HostPort.of(each.host(), each.dns()))
                .toList();
    }

    List<String> zooKeeperServers() {
        if (member(1).zookeeper() == 0) {
            throw new IllegalStateException(
                    "this cell has no ports for ZooKeeper clients; build it with zooKeeper(true)");
        }
        return config.replicas().stream()
                .map(each -> HostPort.of(each.host(), each.zookeeper()))
                .toList();
    }

    CellConfig.Member member(int id) {
        return config.member(id)
                .orElseThrow(() -> new IllegalArgumentException("no replica " + id + " in this cell, only " + ids()));
    }

    List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** The replicas that run and are not paused. */
    List<ReplicaServer> awake() {
        return running.values().stream().filter(each -> !isPaused(each.id())).toList();
    }

    /** Whether a majority of the replicas is running and not paused. */
    boolean isMajorityRunning() {
        return running.size() - pausedNow() > ids().size() / 2;
    }

    private long pausedNow() {
        return pauses.values().stream().filter(each -> !each.isOver()).count();
    }

    /** Waits until a replica is the leader and ready to serve, and returns its id. */
    int leader() {
        return BoundedWaits.until(this::leaderNow, "waiting for a leader").id();
    }

    private @Nullable ReplicaServer leaderNow() {
        return running.values().stream()
                .filter(each -> !isPaused(each.id()) && leads(each.status()))
                .max(Comparator.comparingLong(each -> each.status().epoch()))
                .orElse(null);
    }

    private static boolean leads(ReplicaStatus status) {
        return status.role().equals(LEADER) && status.ready();
    }

    /** Waits until a replica other than {@code former} is the leader. */
    int leaderOtherThan(int former) {
        return BoundedWaits.until(
                        () -> {
                            ReplicaServer now = leaderNow();
                            return now == null || now.id() == former ? null : now;
                        },
                        "waiting for a leader other than replica " + former)
                .id();
    }

    /** Waits until there is a leader and all running replicas, except paused ones, are ready. */
    void awaitReady() {
        BoundedWaits.until(
                () -> leaderNow() != null && running.values().stream().allMatch(this::isReady) ? running : null,
                "waiting until all running replicas are ready");
    }

    private boolean isReady(ReplicaServer replica) {
        return isPaused(replica.id()) || replica.status().ready();
    }

    void stop(int id) {
        end(id, "stopping", false);
    }

    void kill(int id) {
        end(id, "killing", true);
    }

    private void end(int id, String how, boolean atOnce) {
        member(id);
        ReplicaServer replica = running.remove(id);
        if (replica != null) {
            resume(id);
            BoundedWaits.await(atOnce ? replica.kill() : replica.stop(), how + " replica " + id);
        }
    }

    /** Starts a replica with its existing data. Does nothing if it is running. */
    void start(int id) {
        member(id);
        if (!running.containsKey(id)) {
            running.put(
                    id,
                    BoundedWaits.await(
                            ReplicaServer.start(config, id, data.ofReplica(id), InProcessReplicas::failed),
                            "starting replica " + id));
        }
    }

    void pause(int id, Duration atMost) {
        ReplicaServer replica = running.get(id);
        if (replica == null) {
            member(id);
            throw new IllegalStateException("replica " + id + " is not running");
        }
        resume(id);
        pauses.put(id, Pause.begin(replica::execute, atMost));
    }

    boolean isPaused(int id) {
        Pause pause = pauses.get(id);
        return pause != null && !pause.isOver();
    }

    private void resume(int id) {
        Pause pause = pauses.remove(id);
        if (pause != null) {
            pause.end();
        }
    }

    void resumeAll() {
        pauses.keySet().forEach(this::resume);
    }

    /** Expires a session through the current leader. May have no effect if the leader changes at the same time. */
    void expire(String session) {
        ReplicaServer leader = running.get(leader());
        if (leader != null) {
            leader.expireSession(session);
        }
    }

    /** The replicas go on with the files that they have open. Windows refuses to delete those, so the data stay there. */
    void deleteDataAtExit() {
        Thread hook = new Thread(data::delete, "lockservice-test-cell");
        hook.setUncaughtExceptionHandler((_, _) -> {});
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Kills all replicas and deletes their data. */
    void close() {
        resumeAll();
        List<Future<Void>> ends = new ArrayList<>();
        running.values().forEach(replica -> ends.add(replica.kill()));
        running.clear();
        try {
            BoundedWaits.await(Future.join(ends), "stopping the cell");
        } finally {
            data.delete();
        }
    }
}
