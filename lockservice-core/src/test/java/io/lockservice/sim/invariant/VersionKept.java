package io.lockservice.sim.invariant;

import io.lockservice.api.Request;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.wire.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A leader never serves at a lower level than the cell had before, or than its oldest peer needs. A replica never follows a leader that is
 * too old to be its peer. A downgrade to an accepted version remains possible until an operator finishes the upgrade.
 */
public final class VersionKept implements Observer {
    private final int oldestPeer;
    private final int wayBack;
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private ClusterVersion highest = ClusterVersion.NONE;
    private boolean wasAskedToFinish;

    /** Checks a cell whose replicas all run {@code firstVersion} at first. */
    public VersionKept(int firstVersion, int oldestPeer) {
        this.oldestPeer = oldestPeer;
        this.wayBack = Math.max(firstVersion, oldestPeer);
    }

    @Override
    public void stepped(Host host, List<Input> inputs, List<Effect> effects) {
        for (Input input : inputs) {
            wasAskedToFinish |=
                    input instanceof Input.Called called && called.call().request() instanceof Request.FinishUpgrade;
        }
        if (!(host.subject() instanceof ProductionReplica running) || host.version() != Version.CURRENT) {
            return;
        }
        checkLeader(host, running.replica().status().leader(), inputs);
        ClusterVersion level = running.replica().state().level();
        Violation.unless(
                wasAskedToFinish || level.oldest() <= wayBack,
                VersionKept.class,
                "replica %d has %s, though nobody has finished the upgrade",
                host.id(),
                level);
        if (running.holdsLease(host.localNow()) && !host.isToldOfJump()) {
            Violation.unless(
                    level.oldest() >= oldestPeer && level.equals(level.atLeast(highest)),
                    VersionKept.class,
                    "replica %d serves at %s, but the cell had %s and its oldest peer is %d",
                    host.id(),
                    level,
                    highest,
                    oldestPeer);
            highest = level;
        }
    }

    private void checkLeader(Host host, int leader, List<Input> inputs) {
        if (Objects.equals(leaders.put(host.id(), leader), leader)) {
            return;
        }
        // A late message of the leader's earlier process can arrive in the same step.
        inputs.stream()
                .flatMapToInt(each -> each instanceof Input.Received received && received.from() == leader
                        ? IntStream.of(received.version())
                        : IntStream.empty())
                .max()
                .ifPresent(version -> Violation.unless(
                        version >= oldestPeer,
                        VersionKept.class,
                        "replica %d follows replica %d, which runs version %d",
                        host.id(),
                        leader,
                        version));
    }
}
