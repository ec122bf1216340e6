package io.lockservice.sim;

import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Condition;
import io.lockservice.api.Content;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.replica.Input;
import io.lockservice.settings.Settings;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.cluster.ProductionReplica;
import io.lockservice.sim.cluster.Trace;
import io.lockservice.sim.cluster.Weather;
import io.lockservice.sim.invariant.Invariants;
import io.lockservice.sim.invariant.OneLeaderLease;
import io.lockservice.sim.invariant.Violation;
import io.lockservice.sim.invariant.WritesResume;
import java.util.SplittableRandom;

/**
 * One run of a cell with the default timing, in which one replica at a time has a slow or hung disk and loses some of its one-way links.
 * The faults begin in any order. The run checks {@link WritesResume} while they last.
 */
final class GrayFailures {
    /** What the disk of the faulty replica does in an episode. */
    enum Disk {
        WORKS,
        IS_SLOW,
        HANGS
    }

    private static final int EPISODES = 4;
    private static final long SYNC_NANOS = 2 * MS;
    private static final long FAULTS_BEGIN_WITHIN_MS = 12_000;
    private static final long EPISODE_MS = FAULTS_BEGIN_WITHIN_MS + WritesResume.WITHIN_MS + 2_000;

    /** The faulty replica catches up within this time. */
    private static final long RECOVERY_MS = 8_000;

    private static final ClientCall WRITE = ClientCall.of(new Request.WriteFile(
            Name.root(Conditions.CELL).child("file"), Content.EMPTY, Condition.NONE, false, false));

    private final SplittableRandom random;
    private final Trace trace;
    private final Marks marks = new Marks();
    private final Cluster cluster;

    GrayFailures(long seed, Trace trace) {
        this.random = new SplittableRandom(seed);
        this.trace = trace;
        Weather weather = new Weather(random.nextInt(3) * 0.005, 0, MS / 5 + random.nextLong(2 * MS), 0, 0);
        Conditions conditions =
                new Conditions(random.nextInt(3) == 0 ? 5 : 3, Settings.DEFAULT, weather, SYNC_NANOS, MS / 2, 0, true);
        Invariants invariants = new Invariants(Settings.DEFAULT.getInt(CLOCK_DRIFT_PERCENT));
        cluster = new Cluster(conditions, random.nextLong(), ProductionReplica::withWallClock, invariants, trace);
        invariants.add(new OneLeaderLease(cluster.hosts()));
        trace.line(0, "plan", conditions);
    }

    /** Returns the paths that the run took. */
    Marks live() {
        cluster.hosts().forEach(Host::start);
        for (int i = 0; i < EPISODES; i++) {
            cluster.run(RECOVERY_MS);
            int leader = cluster.awaitLeader();
            int faulty = random.nextBoolean()
                    ? leader
                    : 1 + random.nextInt(cluster.hosts().size());
            episode(cluster.host(faulty), Disk.values()[random.nextInt(Disk.values().length)]);
        }
        return marks;
    }

    /** The mark of an episode with this kind of disk. */
    static String episodeWith(Disk disk) {
        return "gray failure with a disk that " + disk;
    }

    private void episode(Host faulty, Disk disk) {
        marks.hit(episodeWith(disk));
        long endNanos = now() + EPISODE_MS * MS;
        scheduleFaults(faulty, disk, endNanos);
        WritesResume writes = new WritesResume(cluster.scheduler());
        while (now() < endNanos - 1_000 * MS) {
            cluster.hosts().stream().filter(host -> host != faulty).forEach(host -> write(host, writes));
            cluster.run(200 + random.nextInt(600));
            writes.check();
        }
        Violation.unless(
                disk != Disk.HANGS || cluster.leader() != faulty.id(),
                GrayFailures.class,
                "replica %d still leads with a hung disk",
                faulty.id());
        faulty.disk().speed(SYNC_NANOS);
        cluster.heal();
    }

    private void scheduleFaults(Host faulty, Disk disk, long endNanos) {
        int id = faulty.id();
        long syncMs = 300L + random.nextInt(2_700);
        switch (disk) {
            case WORKS -> {}
            case IS_SLOW ->
                schedule(
                        "the disk of replica " + id + " needs " + syncMs + " ms",
                        () -> faulty.disk().speed(syncMs * MS));
            case HANGS ->
                schedule(
                        "the disk of replica " + id + " hangs",
                        () -> faulty.disk().stall(endNanos - now()));
        }
        double cutChance = random.nextDouble(0.6);
        for (Host other : cluster.hosts()) {
            if (other != faulty) {
                scheduleCut(id, other.id(), cutChance);
                scheduleCut(other.id(), id, cutChance);
            }
        }
        if (random.nextInt(3) == 0) {
            // The faulty replica may then be a candidate.
            schedule("the leader hands over", () -> cluster.hosts().forEach(host -> cluster.resign(host.id())));
        }
    }

    private void scheduleCut(int from, int to, double chance) {
        if (random.nextDouble() < chance) {
            schedule(
                    "the link from " + from + " to " + to + " fails",
                    () -> cluster.network().cut(from, to));
        }
    }

    private void schedule(String what, Runnable fault) {
        cluster.scheduler().after(random.nextLong(FAULTS_BEGIN_WITHIN_MS * MS), () -> {
            trace.line(now(), "plan", what + ", leader " + cluster.leader());
            fault.run();
        });
    }

    private void write(Host host, WritesResume writes) {
        host.call(WRITE, WritesResume.WITHIN_MS, Input.Called.LINEARIZABLE, answer -> {
            trace.line(now(), "c" + host.id(), answer);
            if (answer.reply() instanceof Reply.Written) {
                writes.acknowledged();
            }
        });
    }

    private long now() {
        return cluster.scheduler().now();
    }
}
