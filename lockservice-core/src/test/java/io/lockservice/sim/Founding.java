package io.lockservice.sim;

import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Request;
import io.lockservice.log.Configuration;
import io.lockservice.log.LogRecord;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Observer;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.cluster.Weather;
import io.lockservice.sim.invariant.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * A short run from one seed in which all voters of a file return with empty disks. Its observers have the last copy, or have become the
 * voters. A cell must be founded when all replicas of the file run and are empty, and at no other time.
 */
public final class Founding {
    private static final long WITHIN_MS = 60_000;

    private final SplittableRandom random;
    private final Cluster cluster;
    private final List<Host> voters;
    private final List<Host> observers;
    private boolean mayFound;

    private Founding(long seed, Trace trace) {
        random = new SplittableRandom(seed);
        int count = random.nextBoolean() ? 1 : 3;
        Conditions conditions = Conditions.calm(count).withSpares(1 + random.nextInt(3));
        cluster = new Cluster(conditions, seed, ProductionReplica::new, new Checker(), trace);
        voters = cluster.hosts().subList(0, count);
        observers = cluster.hosts().subList(count, cluster.hosts().size());
        cluster.hosts().forEach(host -> observers.forEach(each -> host.listObserver(each.id())));
        cluster.network().weather(new Weather(random.nextDouble(0.05), 0.02, 5 * MS, 0.01, 300 * MS));
    }

    /**
     * Runs one seed.
     *
     * @throws SimulationFailure if a check failed
     */
    public static void run(long seed, Trace trace) {
        try {
            new Founding(seed, trace).live();
        } catch (Violation violation) {
            throw new SimulationFailure("FoundingTest", seed, violation.invariant(), violation);
        } catch (RuntimeException failure) {
            throw new SimulationFailure("FoundingTest", seed, failure.getClass().getSimpleName(), failure);
        }
    }

    private void live() {
        install();
        boolean hasMoved = random.nextBoolean();
        if (hasMoved) {
            moveToTheObservers();
        }
        voters.forEach(Host::wipe);
        observers.stream().filter(each -> !hasMoved && random.nextBoolean()).forEach(Host::crash);
        voters.forEach(Host::start);
        if (hasMoved && observers.size() == 3) {
            observers.forEach(this::replaceDisk);
        }
        Host lastCopy = oneOf(observers);
        for (int i = 0; i < 6; i++) {
            disturb(oneOf(cluster.hosts()), lastCopy);
            pause();
        }
        cluster.heal();
        cluster.hosts().forEach(Host::wipe);
        cluster.run(1_000);
        install();
    }

    private void install() {
        List<Host> missing = new ArrayList<>(cluster.hosts());
        while (!missing.isEmpty()) {
            pause();
            mayFound = missing.size() == 1;
            missing.remove(random.nextInt(missing.size())).start();
        }
        await("empty replicas form a cell", () -> cluster.hosts().stream().allMatch(this::serves));
        mayFound = false;
    }

    private void moveToTheObservers() {
        observers.forEach(each -> change(new Request.SetVote(each.id(), true), cell -> cell.isVoter(each.id())));
        for (Host each : voters) {
            change(new Request.RemoveReplica(each.id(), false), cell -> !cell.isVoter(each.id()));
        }
        cluster.run(2_000);
    }

    private void change(Request request, Predicate<Configuration> isDone) {
        int through = observers.get(0).id();
        await("the members change", () -> {
            cluster.ask(through, ClientCall.of(request));
            return isDone.test(cluster.up(through).configuration());
        });
    }

    /** Until the replica has rejoined, it tells the former voters that it is empty. */
    private void replaceDisk(Host host) {
        host.wipe();
        host.start();
        await(
                "a voter rejoins",
                () -> cluster.up(host.id()).configuration().isVoter(host.id(), host.dataIncarnation()));
        cluster.run(2_000);
    }

    private void disturb(Host host, Host lastCopy) {
        switch (random.nextInt(5)) {
            case 0 -> host.crash();
            case 1 -> cluster.partition(host.id());
            case 2 -> cluster.heal();
            default -> {
                if (host.id() != lastCopy.id()) {
                    host.wipe();
                }
                host.start();
            }
        }
    }

    private boolean serves(Host host) {
        return cluster.status(host.id()).ready()
                && cluster.up(host.id()).configuration().has(host.id(), host.dataIncarnation());
    }

    private void pause() {
        cluster.run(random.nextInt(random.nextInt(4) == 0 ? 40_000 : 1_000));
    }

    private Host oneOf(List<Host> hosts) {
        return hosts.get(random.nextInt(hosts.size()));
    }

    private void await(String what, BooleanSupplier done) {
        long endNanos = cluster.scheduler().now() + WITHIN_MS * MS;
        while (!done.getAsBoolean()) {
            Violation.unless(cluster.scheduler().now() < endNanos, Founding.class, "it is not true that %s", what);
            cluster.run(50);
        }
    }

    private final class Checker implements Observer {
        @Override
        public void persisted(Host host, LogRecord record) {
            Violation.unless(
                    mayFound || !(record instanceof LogRecord.Bootstrapped),
                    Founding.class,
                    "replica %d founds a cell, although a replica of its file has data or has never run",
                    host.id());
        }
    }
}
