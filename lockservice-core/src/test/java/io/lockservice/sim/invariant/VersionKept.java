package io.lockservice.sim.invariant;

import io.lockservice.api.Request;
import io.lockservice.cell.command.ClusterVersion;
import io.lockservice.replica.Effect;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.wire.Feature;
import io.lockservice.wire.Version;
import java.util.List;

/**
 * A leader never serves at a lower level than the cell had before, and the way back stays open until an operator finishes the
 * upgrade. Also tells clients which features they may rely on.
 */
public final class VersionKept implements Observer {
    private final List<Host> hosts;
    private final int wayBack;
    private ClusterVersion highest = ClusterVersion.NONE;
    private boolean wasAskedToFinish;
    private boolean isPromised;
    private long promise;

    /**
     * Checks a cell whose replicas all run {@code firstVersion} at first.
     *
     * @param wayBack the version up to which the oldest version may rise without an operator
     */
    public VersionKept(List<Host> hosts, int firstVersion, int wayBack) {
        this.hosts = hosts;
        this.wayBack = wayBack;
        this.isPromised = Feature.OWNERS.isKnownTo(firstVersion);
    }

    /**
     * A number that stays the same for as long as the cell must keep what is written to a lock's file, and must tell principals
     * apart. Negative while it need not, because version 1 may lead or has held the level back.
     */
    public long promise() {
        return isPromised ? promise : -1;
    }

    @Override
    public void started(Host host) {
        if (host.version() == Version.FIRST) {
            isPromised = false;
            promise++;
        }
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
        ClusterVersion level = running.replica().state().level();
        Violation.unless(
                wasAskedToFinish || level.oldest() <= wayBack,
                VersionKept.class,
                "replica %d has %s, though nobody has finished the upgrade",
                host.id(),
                level);
        if (running.holdsLease(host.localNow()) && !host.isToldOfJump()) {
            Violation.unless(
                    level.isRecorded() && level.equals(level.atLeast(highest)),
                    VersionKept.class,
                    "replica %d serves at %s, but the cell had %s",
                    host.id(),
                    level,
                    highest);
            highest = level;
        }
        isPromised = isPromised
                || (highest.has(Feature.OWNERS) && hosts.stream().noneMatch(each -> each.version() == Version.FIRST));
    }
}
