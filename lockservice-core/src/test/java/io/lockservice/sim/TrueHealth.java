package io.lockservice.sim;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.Answer;
import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.invariant.Violation;
import io.lockservice.tolerance.Spares;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What a cell tells its operator is true, once the faults have stood still for {@link #STILL_MS}. A call through a ready replica
 * works. After any N replicas have stopped, where N is the fault tolerance, the cell writes. So it does without one that may stop.
 */
final class TrueHealth {
    /** The manual states this time. */
    private static final long STILL_MS = 5_000;

    /** A leader with a stalled disk keeps its role for five leases. */
    private static final long WRITES_WITHIN_MS = 12_000;

    private final Cluster cluster;
    private final SplittableRandom random;
    private final Marks marks;
    private final long syncNanos;
    private final List<Host> members;

    TrueHealth(Cluster cluster, long syncNanos, SplittableRandom random, Marks marks) {
        this.cluster = cluster;
        this.syncNanos = syncNanos;
        this.random = random;
        this.marks = marks;
        this.members = cluster.members();
    }

    /** Lets some faults stand, checks the answers, and repairs the cell. */
    void check() {
        for (int faults = random.nextInt(members.size()); faults > 0; faults--) {
            strike(any(members));
        }
        // Only a write shows that a disk has stalled.
        members.stream().filter(Host::isRunning).forEach(this::write);
        cluster.run(STILL_MS);
        checkReadiness();
        int leader = cluster.leader();
        if (leader != 0) {
            checkSpares(cluster.status(leader).cell());
        }
        cluster.heal();
        for (Host host : members) {
            host.disk().speed(syncNanos);
            host.disk().makeRoom();
            // A sync that has begun keeps its speed.
            host.crash();
            host.start();
        }
    }

    private void strike(Host host) {
        switch (random.nextInt(7)) {
            case 0 -> host.crash();
            case 1 -> host.disk().fill(random.nextBoolean() ? 0 : 1_000);
            case 2 -> host.disk().speed(1_000_000 * MS);
            case 3 -> members.forEach(other -> cluster.network().cut(host.id(), other.id()));
            case 4 -> members.forEach(other -> cluster.network().cut(other.id(), host.id()));
            default -> cluster.network().cut(host.id(), any(members).id());
        }
    }

    /** A leader with a stalled disk may resign during the call. Then the replica must at least have ceased to be ready. */
    private void checkReadiness() {
        for (Host host : members) {
            if (!host.isRunning()) {
                continue;
            }
            boolean isReady = cluster.status(host.id()).ready();
            marks.hit(isReady ? "ready beside faults" : "not ready beside faults");
            if (isReady) {
                Answer answer = cluster.ask(host.id(), ClientCall.of(new Request.GetCell()));
                Violation.unless(
                        answer.reply() instanceof Reply.CellState
                                || !cluster.status(host.id()).ready(),
                        TrueHealth.class,
                        "replica %d is ready, but a call through it gets %s",
                        host.id(),
                        answer);
            }
        }
    }

    private void checkSpares(Reply.CellState cell) {
        List<Host> left = new ArrayList<>(members);
        List<Host> stopped = new ArrayList<>();
        Host asked = any(members);
        if (random.nextBoolean()) {
            while (stopped.size() < cell.faultTolerance()) {
                stopped.add(left.remove(random.nextInt(left.size())));
            }
            marks.hit("tolerance " + cell.faultTolerance() + " tried");
        } else if (new Spares(cell).riskOfStopping(asked.id()).isEmpty()
                && !isMostlyLow(cell)
                && !hasStalled(cell, asked)) {
            stopped.add(asked);
            marks.hit("stop allowed");
        } else {
            marks.hit("stop refused");
        }
        if (!stopped.isEmpty()) {
            stopped.forEach(Host::crash);
            Violation.unless(
                    writes(),
                    TrueHealth.class,
                    "the cell does not write without the replicas %s, although it said %s",
                    stopped.stream().map(Host::id).toList(),
                    cell);
        }
    }

    /** An observer may stop even if the cell cannot write with it either. */
    private static boolean hasStalled(Reply.CellState cell, Host asked) {
        return cell.replicas().stream().anyMatch(each -> each.id() == asked.id() && each.observes())
                && !new Spares(cell).hasRoomyMajority();
    }

    /** A cell that needs a nearly full disk refuses new files with or without the stop. */
    private static boolean isMostlyLow(Reply.CellState cell) {
        return cell.replicas().stream().anyMatch(Reply.ReplicaState::diskLow) && !new Spares(cell).hasRoomyMajority();
    }

    private boolean writes() {
        List<AtomicReference<@Nullable Answer>> answers = new ArrayList<>();
        for (long ms = 0; ms < WRITES_WITHIN_MS; ms += 500) {
            members.stream().filter(Host::isRunning).map(this::write).forEach(answers::add);
            cluster.run(500);
            if (answers.stream()
                    .map(AtomicReference::get)
                    .anyMatch(answer -> answer != null && answer.reply() instanceof Reply.Written)) {
                return true;
            }
        }
        return false;
    }

    private AtomicReference<@Nullable Answer> write(Host through) {
        Name name = Name.root(Conditions.CELL).child("healed" + through.id());
        return cluster.call(
                through.id(),
                ClientCall.of(new Request.WriteFile(name, Content.EMPTY, Condition.NONE, false, false)),
                1_000);
    }

    private Host any(List<Host> hosts) {
        return hosts.get(random.nextInt(hosts.size()));
    }
}
