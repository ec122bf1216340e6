package io.lockservice.sim;

import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.settings.Settings;
import io.lockservice.sim.client.SteadyClient;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.cluster.Weather;
import io.lockservice.sim.invariant.CallsSucceed;
import io.lockservice.sim.invariant.Invariants;
import io.lockservice.sim.invariant.OneLeaderLease;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * One run of a cell with the default timing, whose machines only stutter: short pauses, slow and stalling disks, and a little loss. It
 * checks {@link CallsSucceed} while these faults last, which the other runs cannot.
 */
final class MildFaults {
    /** What the disks do in an episode. */
    enum Disks {
        WORK,
        ARE_SLOW,
        MINORITY_STALLS,
        MAJORITY_STALLS
    }

    /** What the processes do meanwhile. */
    enum Processes {
        RUN,
        ONE_PAUSES,
        ALL_PAUSE,
        ONE_STUTTERS,
        ALL_STUTTER
    }

    private static final int EPISODES = 6;
    private static final long SYNC_NANOS = 2 * MS;

    /** An election that an episode has caused ends within this time. */
    private static final long CALM_MS = 2_000;

    /** By then each replica has a record to write, and has waited a lease for its disk. */
    private static final long STALL_NOTICED_MS = 2_000;

    private final SplittableRandom random;
    private final Trace trace;
    private final Marks marks = new Marks();
    private final Cluster cluster;
    private final CallsSucceed calls;

    MildFaults(long seed, Trace trace) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
        Weather weather = new Weather(random.nextInt(3) * 0.005, 0, MS / 5 + random.nextLong(2 * MS), 0, 0);
        Conditions conditions =
                new Conditions(random.nextInt(4) == 0 ? 5 : 3, Settings.DEFAULT, weather, SYNC_NANOS, MS / 2, 0, true);
        Invariants invariants = new Invariants(Settings.DEFAULT.getInt(CLOCK_DRIFT_PERCENT));
        cluster = new Cluster(conditions, random.nextLong(), ProductionReplica::withWallClock, invariants, trace);
        invariants.add(new OneLeaderLease(cluster.hosts()));
        calls = new CallsSucceed(cluster.scheduler());
        trace.line(0, "plan", conditions);
    }

    /** Returns the paths that the run took. */
    Marks live() {
        cluster.hosts().forEach(Host::start);
        cluster.awaitLeader();
        for (Host host : cluster.hosts()) {
            new SteadyClient(host, cluster.scheduler(), random.split(), calls, trace).start();
        }
        for (int i = 0; i < EPISODES; i++) {
            // The leader's lease shrinks in a long calm.
            cluster.run(CALM_MS + (random.nextInt(4) == 0 ? 10_000 : random.nextInt(1_000)));
            episode(oneOf(Disks.values()), oneOf(Processes.values()), 3_000 + random.nextInt(9_000));
        }
        cluster.run(CallsSucceed.WITHIN_MS);
        marks.add("calls beside mild faults", calls.succeeded());
        return marks;
    }

    /** The mark of an episode with this kind of {@link Disks} or {@link Processes}. */
    static String episodeWith(Enum<?> kind) {
        return "mild episode with " + kind;
    }

    private void episode(Disks disks, Processes processes, long ms) {
        trace.line(now(), "plan", "disks " + disks + ", processes " + processes + ", for " + ms + " ms");
        marks.hit(episodeWith(disks));
        marks.hit(episodeWith(processes));
        long endNanos = now() + ms * MS;
        disturb(disks, ms * MS);
        disturb(processes, endNanos);
        cluster.scheduler().runUntil(endNanos);
        cluster.hosts().forEach(host -> host.disk().speed(SYNC_NANOS));
    }

    private void disturb(Disks disks, long nanos) {
        int all = cluster.hosts().size();
        switch (disks) {
            case WORK -> {}
            case ARE_SLOW -> some(1, all).forEach(host -> host.disk().speed((20 + random.nextInt(180)) * MS));
            case MINORITY_STALLS -> some(1, all / 2).forEach(host -> host.disk().stall(nanos));
            case MAJORITY_STALLS -> {
                some(all / 2 + 1, all).forEach(host -> host.disk().stall(nanos));
                calls.writesWaitFor(nanos);
                // An earlier pause may start an election, which then needs these disks.
                cluster.run(STALL_NOTICED_MS);
            }
        }
    }

    private void disturb(Processes processes, long endNanos) {
        switch (processes) {
            case RUN -> {}
            case ONE_PAUSES -> pauseOnce(some(1, 1), endNanos);
            case ALL_PAUSE -> pauseOnce(cluster.hosts(), endNanos);
            case ONE_STUTTERS -> stutter(some(1, 1), endNanos);
            case ALL_STUTTER -> stutter(cluster.hosts(), endNanos);
        }
    }

    private void pauseOnce(List<Host> hosts, long endNanos) {
        cluster.scheduler().runUntil(random.nextLong(now(), endNanos));
        pause(hosts, 100 + random.nextInt(1_400));
    }

    private void stutter(List<Host> hosts, long endNanos) {
        long pauseMs = 100L + random.nextInt(350);
        long runMs = 20L + random.nextInt(80);
        while (now() < endNanos) {
            pause(hosts, pauseMs);
            cluster.run(runMs);
        }
    }

    /** The replicas do not wake up at quite the same time. */
    private void pause(List<Host> hosts, long ms) {
        hosts.forEach(Host::stop);
        cluster.run(ms);
        for (Host host : shuffled(hosts)) {
            cluster.run(random.nextInt(10));
            host.resume();
        }
    }

    /** From {@code least} to {@code most} machines. The leader's is often among them. */
    private List<Host> some(int least, int most) {
        List<Host> hosts = shuffled(cluster.hosts());
        int leader = cluster.leader();
        if (leader != 0 && random.nextBoolean()) {
            hosts.remove(cluster.host(leader));
            hosts.add(0, cluster.host(leader));
        }
        List<Host> drawn = hosts.subList(0, random.nextInt(least, most + 1));
        trace.line(now(), "plan", "replicas " + drawn.stream().map(Host::id).toList() + ", leader " + leader);
        return drawn;
    }

    private List<Host> shuffled(List<Host> hosts) {
        List<Host> mixed = new ArrayList<>();
        hosts.forEach(host -> mixed.add(random.nextInt(mixed.size() + 1), host));
        return mixed;
    }

    private <T> T oneOf(T[] choices) {
        return choices[random.nextInt(choices.length)];
    }

    private long now() {
        return cluster.scheduler().now();
    }
}
