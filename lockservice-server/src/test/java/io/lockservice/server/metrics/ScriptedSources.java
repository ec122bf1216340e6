package io.lockservice.server.metrics;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.backup.BackupStatus;
import io.lockservice.server.bus.BusStatus;
import io.lockservice.server.bus.PeerStatus;
import io.lockservice.server.bus.Stranger;
import io.lockservice.server.storage.checkpoint.CheckpointCounters;
import io.lockservice.server.storage.journal.JournalCounters;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/** The sources of the metrics of replica 1, with values that the test sets. */
public final class ScriptedSources {
    private volatile ReplicaStatus replica = leading(1, 3);
    private volatile CheckpointCounters checkpoints = new CheckpointCounters(0, 0, 0, -1, 0, 0);
    private volatile BusStatus bus =
            new BusStatus(List.of(peer(2)), 31, 32, List.of(new Stranger(1, "9f00000000000001", "staging:7401")));

    private volatile Instant now = Instant.EPOCH;

    /** The sources for the metrics. */
    public Sources sources() {
        JournalCounters journal = new JournalCounters(300, 500_000_000L, 6_000);
        return new Sources(
                () -> replica,
                () -> journal,
                () -> checkpoints,
                () -> new BackupStatus(5_000, 2, "no room"),
                60_000,
                () -> bus,
                () -> Instant.EPOCH.minusSeconds(60),
                () -> Instant.EPOCH,
                () -> now);
    }

    /** Sets the clock. */
    public void now(Instant next) {
        now = next;
    }

    void replica(ReplicaStatus next) {
        replica = next;
    }

    void checkpoints(CheckpointCounters next) {
        checkpoints = next;
    }

    void bus(BusStatus next) {
        bus = next;
    }

    /** Replica 1 leads. The last member is not reachable and lags. Members above 3 are learners. */
    static ReplicaStatus leading(int tolerance, int members) {
        List<Reply.ReplicaState> replicas = IntStream.rangeClosed(1, members)
                .mapToObj(id -> replica(id, id == 1 ? "leader" : id > 3 ? "learner" : "follower", id < members))
                .toList();
        return new ReplicaStatus(
                "leader", 1, true, "", 100, 100, 41, 6, new Reply.CellState(replicas, tolerance, 7, 8, 9));
    }

    /** A replica that knows this leader, and has had these hiccups. */
    public static ReplicaStatus disturbed(int leader, ReplicaStatus.Hiccups hiccups) {
        ReplicaStatus calm = following();
        return new ReplicaStatus(
                calm.role(),
                leader,
                true,
                "",
                100,
                100,
                41,
                6,
                calm.cell(),
                calm.duties(),
                calm.heap(),
                calm.disk(),
                calm.locks(),
                calm.cellId(),
                -1,
                hiccups);
    }

    static ReplicaStatus following() {
        List<Reply.ReplicaState> replicas =
                List.of(replica(1, "follower", true), replica(2, "leader", true), replica(3, "follower", false));
        int unknown = Reply.CellState.UNKNOWN_TOLERANCE;
        return new ReplicaStatus(
                "follower", 2, true, "", 100, 100, 41, 6, new Reply.CellState(replicas, unknown, 7, 8, 9));
    }

    private static Reply.ReplicaState replica(int id, String role, boolean reachable) {
        long slot = reachable ? 100 : 60;
        return new Reply.ReplicaState(id, "host" + id, 7300 + id, id, role, reachable, slot, slot, 100 - slot, 5);
    }

    static PeerStatus peer(int id) {
        return new PeerStatus(id, true, 250, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21);
    }
}
