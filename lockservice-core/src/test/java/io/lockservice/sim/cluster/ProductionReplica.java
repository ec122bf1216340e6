package io.lockservice.sim.cluster;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;

import io.lockservice.log.Configuration;
import io.lockservice.replica.CellId;
import io.lockservice.replica.CellIdentity;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.replica.Message;
import io.lockservice.replica.Replica;
import io.lockservice.replica.ReplicaSettings;
import io.lockservice.replica.ReplicaStatus;
import java.util.List;

/** The replica that the server runs. */
public final class ProductionReplica implements Subject {
    private final Replica replica;

    /** What the wall clock shows beyond the monotonic one. It differs by up to a minute between processes. 0 means no wall clock. */
    private long wallAheadMs;

    /** A replica that starts with the data {@code found}. */
    public ProductionReplica(ReplicaSettings settings, Disk.Found found, long nowNanos) {
        replica = new Replica(
                settings,
                found.checkpoints(settings.cell(), settings.values().getInt(FILES_MAX_CONTENT_BYTES)),
                found.records()::forEach,
                nowNanos);
    }

    /** Same as the constructor, for a replica that writes the time into the log. */
    public static ProductionReplica withWallClock(ReplicaSettings settings, Disk.Found found, long nowNanos) {
        ProductionReplica made = new ProductionReplica(settings, found, nowNanos);
        made.wallAheadMs = 1_800_000_000_000L - nowNanos / 1_000_000 + Math.floorMod(settings.seed(), 60_000);
        return made;
    }

    /** The replica itself. */
    public Replica replica() {
        return replica;
    }

    @Override
    public List<Effect> step(List<Input> inputs, long nowNanos) {
        return replica.step(inputs, nowNanos, wallAheadMs == 0 ? 0 : wallAheadMs + nowNanos / 1_000_000);
    }

    @Override
    public long dueNanos() {
        return replica.dueNanos();
    }

    @Override
    public ReplicaStatus status() {
        return replica.status();
    }

    @Override
    public Configuration configuration() {
        return replica.configuration();
    }

    @Override
    public CellId cellId() {
        return replica.identity().id();
    }

    @Override
    public boolean admits(Network.Sender from, Message message) {
        CellIdentity.Sender sender = new CellIdentity.Sender(from.id(), from.dataIncarnation(), from.cellId());
        return replica.identity().judge(sender, List.of(message)) == CellIdentity.Verdict.ADMIT;
    }

    @Override
    public long digest() {
        return replica.state().comparableDigest();
    }

    @Override
    public boolean holdsLease(long nowNanos) {
        return replica.servesReadsAt(nowNanos);
    }
}
