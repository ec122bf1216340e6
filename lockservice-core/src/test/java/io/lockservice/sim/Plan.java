package io.lockservice.sim;

import static io.lockservice.settings.Setting.CALLS_MAX_OPEN;
import static io.lockservice.settings.Setting.CALLS_SURE_KEEP_ALIVES;
import static io.lockservice.settings.Setting.CALLS_WINDOW_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_CATCH_UP_COMMANDS;
import static io.lockservice.settings.Setting.CHECKPOINT_LOG_BYTES;
import static io.lockservice.settings.Setting.CHECKPOINT_SLOTS;
import static io.lockservice.settings.Setting.CLOCK_DRIFT_PERCENT;
import static io.lockservice.settings.Setting.CLOCK_TICK_MS;
import static io.lockservice.settings.Setting.DIGEST_EVERY_SLOTS;
import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.IDEMPOTENCY_KEEP_MS;
import static io.lockservice.settings.Setting.PAXOS_ANNOUNCE_MS;
import static io.lockservice.settings.Setting.PAXOS_BATCH_BYTES;
import static io.lockservice.settings.Setting.PAXOS_CHUNK_BYTES;
import static io.lockservice.settings.Setting.PAXOS_ELECTION_JITTER_MS;
import static io.lockservice.settings.Setting.PAXOS_GATHER_MS;
import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_PIPELINE_SLOTS;
import static io.lockservice.settings.Setting.PAXOS_QUEUED_BYTES;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;
import static io.lockservice.settings.Setting.PAXOS_WINDOW_BYTES;

import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import io.lockservice.sim.client.Clients;
import io.lockservice.sim.cluster.Conditions;
import io.lockservice.sim.cluster.Tuning;
import io.lockservice.sim.cluster.Weather;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Everything that is decided before a run starts, drawn from its seed. Each run has only some kinds of faults, so that
 * one does not hide another.
 *
 * @param conditions the cell and its environment
 * @param crowd the clients
 * @param faults the kinds of faults
 * @param calmMs maximum time between two faults
 * @param safetyMs duration of the phase with faults
 * @param guards versions, quotas and identities
 */
record Plan(Conditions conditions, Clients.Crowd crowd, Set<Fault> faults, long calmMs, long safetyMs, Guards guards) {
    private static final long MICROSECOND = 1_000;

    /** The shortest leader lease that changed settings can have. */
    static final int SHORTEST_LEASE_MS = 300;

    /** The longest leader lease that changed settings can have. */
    static final int LONGEST_LEASE_MS = 1_500;

    /** The kinds of faults. */
    enum Fault {
        CRASH,
        CRASH_AT_EFFECT,
        STOP,
        STOP_AT_EFFECT,
        SUSPEND,
        PARTITION,
        ONE_WAY,
        BAD_WEATHER,
        SLOW_DISK,
        RESIGN,
        RESTART_ALL,
        /**
         * Cut the leader off from a follower. Once that follower's lease has ended, restart another replica that
         * granted the lease too.
         */
        RESTART_GRANTOR,
        /** Cut the leader off, and reconnect it when its successor crashes. */
        TAKE_TURNS,
        /**
         * Cut a replica off until the others have dropped the log entries that it lacks. Often crash it after it is
         * back.
         */
        LEFT_BEHIND,
        /** Request that a replica is added or removed. */
        RECONFIGURE,
        /** Lose a disk, or everything on it that can be trusted. */
        WIPE,
        /** Leave one disk or all disks nearly without free space for a while. */
        DISK_FULL,
        /** Restart the replicas with other settings, one after the other or all at once. */
        NEW_SETTINGS,
        /** Restart the replicas with another version, in the same way as {@link #NEW_SETTINGS}. */
        NEW_VERSION,
        /**
         * Make a replica that has lost its disk learn only from one that had accepted values which were never chosen.
         * That one was killed while it installed a peer's checkpoint, or learned the chosen values while its disk was
         * stalled.
         */
        ASKED_TOO_SOON,
        /** Make a replica lead whose settings have longer leases than those of the others, and cut it off. */
        PATIENT_LEADER,
        /** Kill one replica for a long time, and restart all others meanwhile. */
        RESTART_WITHOUT_ONE,
        /** Hold up all that the leader sends, and deliver it when its successor has just been elected. */
        LATE_LEADER,
        /** Take a step of {@link Upgrades}. */
        UPGRADE,

        /** Kill a replica for so long that a checkpoint is cheaper than the log. Change the members meanwhile, if the run does that. */
        RETURN_LATE,

        /** Stop a replica in an orderly way, perhaps without room for a last checkpoint. Only such runs have early ones that no peer wants. */
        STOP_IN_ORDER,

        /** Give the links of one replica a small bandwidth for a while. */
        SLOW_LINE,

        /** Add an observer, make one a voter, or make a voter one. */
        CHANGE_ROLE
    }

    /** Drawn after the older faults, so that older seeds keep their runs. */
    private static final EnumSet<Fault> LATER = EnumSet.of(Fault.LEFT_BEHIND, Fault.RECONFIGURE, Fault.WIPE);

    /** Drawn after {@link #LATER} and everything that depends on it, for the same reason. */
    private static final EnumSet<Fault> LATEST = EnumSet.of(Fault.DISK_FULL);

    /** Drawn last, and only for {@link Conditions#harsh} runs. */
    private static final EnumSet<Fault> HARSH = EnumSet.of(Fault.NEW_SETTINGS, Fault.NEW_VERSION, Fault.ASKED_TOO_SOON);

    /** The mark of a run in which {@code fault} happened at least once. */
    static String livesWith(Fault fault) {
        return "lives with " + fault;
    }

    /**
     * Draws a plan. If {@code announces}, the leader tells followers soon what was chosen, otherwise only with its next
     * message. See {@link Conditions#harsh} for {@code harsh}. Unless {@code gathers}, {@code paxos.gatherMs} is 0.
     */
    static Plan of(SplittableRandom random, boolean announces, boolean harsh, boolean gathers) {
        int replicas = random.nextInt(4) == 0 ? 5 : 3;
        Settings paxos =
                paxos(random, announces).with(PAXOS_GATHER_MS, gathers ? Settings.DEFAULT.get(PAXOS_GATHER_MS) : 0);
        double loss = oneOf(random, 0, 1, 5) / 100.0;
        double repeat = oneOf(random, 0, 2, 10) / 100.0;
        double late = oneOf(random, 0, 1, 5) / 100.0;
        Weather weather = new Weather(loss, repeat, (100 + random.nextLong(3_000)) * MICROSECOND, late, 1_000_000_000L);
        Conditions conditions = new Conditions(
                replicas,
                paxos.with(CLOCK_TICK_MS, 10 + random.nextLong(30))
                        .with(CALLS_MAX_OPEN, random.nextInt(5) == 0 ? 4 : 1_000),
                weather,
                (100 + random.nextLong(4_000)) * MICROSECOND,
                random.nextLong(500) * MICROSECOND,
                0,
                harsh);
        Clients.Crowd crowd = new Clients.Crowd(
                2 + random.nextInt(4),
                1 + random.nextInt(3),
                2 + random.nextInt(4),
                1 + random.nextInt(2),
                oneOf(random, 0, 25, 60),
                oneOf(random, 0, 2, 5) / 100.0,
                oneOf(random, 20, 60, 150),
                2_000,
                paxos.getInt(CLOCK_DRIFT_PERCENT),
                0,
                0);
        Set<Fault> faults = faults(random);
        long calmMs = 300 + random.nextLong(900);
        long safetyMs = 5_000 + random.nextLong(5_000);
        draw(LATER, random, faults);
        int spares = faults.contains(Fault.RECONFIGURE) ? 1 + random.nextInt(2) : 0;
        draw(LATEST, random, faults);
        int delayers = random.nextInt(4) == 0 ? 2 : 0;
        int caches = random.nextInt(4) == 0 ? 2 : 0;
        if (harsh) {
            draw(HARSH, random, faults);
        }
        if (faults.contains(Fault.ASKED_TOO_SOON)) {
            safetyMs += 4_000;
        }
        if (harsh && random.nextInt(8) == 0) {
            return new Plan(conditions.withCalmWeather(), crowd.busy(), Set.of(), calmMs, safetyMs, Guards.NONE);
        }
        if (harsh && random.nextInt(5) == 0) {
            faults.add(Fault.PATIENT_LEADER);
            safetyMs += 4 * LONGEST_LEASE_MS;
        }
        return new Plan(
                conditions.withSpares(spares), crowd.with(delayers, caches), faults, calmMs, safetyMs, Guards.NONE);
    }

    /** The same plan with {@link Guards}, and the faults that go with them. */
    Plan guarded(SplittableRandom random) {
        if (isForgetful()) {
            return new Plan(conditions, crowd, faults, calmMs, safetyMs, Guards.NONE);
        }
        Guards drawn = Guards.draw(random);
        Set<Fault> more = EnumSet.noneOf(Fault.class);
        more.addAll(faults);
        draw(EnumSet.of(Fault.RESTART_WITHOUT_ONE, Fault.LATE_LEADER), random, more);
        if (drawn.start() != Guards.Start.CURRENT) {
            more.add(Fault.UPGRADE);
        }
        return new Plan(conditions, crowd, more, calmMs, safetyMs, drawn);
    }

    /** Sometimes the same plan with few open calls, a narrow window for writes, and few sessions that the leader is sure to keep. */
    Plan crowded(SplittableRandom random) {
        if (isForgetful() || random.nextInt(4) != 0) {
            return this;
        }
        Settings tight = conditions
                .settings()
                .with(CALLS_MAX_OPEN, oneOf(random, 8, 16, 1_000))
                .with(CALLS_WINDOW_BYTES, oneOf(random, 100, 300, 1 << 16))
                .with(CALLS_SURE_KEEP_ALIVES, oneOf(random, 8, 16, 1_000));
        return new Plan(conditions.with(tight), crowd, faults, calmMs, safetyMs, guards);
    }

    /** The same plan with idempotency keys that get old within a run. No client retries a call for so long. */
    Plan keepingKeysBriefly() {
        Settings brief = conditions.settings().with(IDEMPOTENCY_KEEP_MS, 8_000);
        return new Plan(conditions.with(brief), crowd, faults, calmMs, safetyMs, guards);
    }

    /** The same plan with replicas that return late, and prefer a checkpoint to a few commands. Usually the members change too. */
    Plan skippingLog(SplittableRandom random, boolean stopsInOrder) {
        if (isForgetful()) {
            return this;
        }
        Settings eager =
                conditions.settings().with(CHECKPOINT_CATCH_UP_COMMANDS, 1).with(PAXOS_CHUNK_BYTES, 1_000);
        Set<Fault> more = EnumSet.of(Fault.RETURN_LATE);
        more.addAll(faults);
        if (stopsInOrder) {
            more.add(Fault.STOP_IN_ORDER);
        }
        int spares = conditions.spares();
        if (random.nextInt(4) > 0) {
            more.add(Fault.RECONFIGURE);
            spares = Math.max(1, spares);
        }
        Guards versions = random.nextInt(4) > 0 ? guards.upgraded() : guards;
        if (versions.start() == Guards.Start.CURRENT) {
            more.remove(Fault.UPGRADE);
        }
        return new Plan(conditions.with(eager).withSpares(spares), crowd, more, calmMs, safetyMs + 2_000, versions);
    }

    /** The same plan with two spares, and with roles that change. */
    Plan withObservers() {
        if (isForgetful()) {
            return this;
        }
        Set<Fault> more = EnumSet.of(Fault.CHANGE_ROLE, Fault.RECONFIGURE);
        more.addAll(faults);
        // Few runs finish their upgrade early enough for an observer, so few begin with one.
        Guards versions = guards.owners() == 0 ? guards : guards.upgraded();
        if (versions.start() == Guards.Start.CURRENT) {
            more.remove(Fault.UPGRADE);
        }
        return new Plan(conditions.withSpares(2), crowd, more, calmMs, safetyMs + 2_000, versions);
    }

    /** The same plan with slow lines. */
    Plan overSites() {
        if (isForgetful()) {
            return this;
        }
        Set<Fault> more = EnumSet.of(Fault.SLOW_LINE);
        more.addAll(faults);
        return new Plan(conditions, crowd, more, calmMs, safetyMs, guards);
    }

    /**
     * Additional time for each check in the final phase. With changed settings it can take longer to replace a lost
     * leader.
     */
    long patienceMs() {
        boolean changes = faults.contains(Fault.NEW_SETTINGS) || faults.contains(Fault.PATIENT_LEADER);
        return changes ? 2 * LONGEST_LEASE_MS : 0;
    }

    /**
     * Whether the cell keeps only a few outcomes of calls. Such a run has no faults, so no answer is lost and no
     * outcome is needed again. Clients only pause, while other calls wait for them and many more calls than the cell
     * remembers are executed.
     */
    boolean isForgetful() {
        return conditions.harsh() && faults.isEmpty();
    }

    private static Settings paxos(SplittableRandom random, boolean announces) {
        long leaseMs = 300 + random.nextLong(500);
        long heartbeatMs = 40 + random.nextLong(60);
        return Settings.DEFAULT
                .with(Setting.FILES_EMPTY_KEEP_MS, 200)
                .with(CHECKPOINT_CATCH_UP_COMMANDS, 0)
                .with(PAXOS_LEASE_MS, leaseMs)
                .with(PAXOS_HEARTBEAT_MS, heartbeatMs)
                .with(PAXOS_ANNOUNCE_MS, announces ? 2 : heartbeatMs)
                .with(PAXOS_ELECTION_JITTER_MS, 30 + random.nextLong(120))
                .with(PAXOS_RETRANSMIT_MS, 60 + random.nextLong(140))
                .with(CLOCK_DRIFT_PERCENT, 1 + random.nextInt(4))
                .with(PAXOS_PIPELINE_SLOTS, 1 + random.nextInt(8))
                .with(PAXOS_BATCH_BYTES, oneOf(random, 100, 1_000, 1 << 16))
                .with(PAXOS_CHUNK_BYTES, oneOf(random, 100, 1_000, 1 << 16))
                .with(PAXOS_WINDOW_BYTES, oneOf(random, 500, 5_000, 1 << 20))
                .with(PAXOS_QUEUED_BYTES, oneOf(random, 2_000, 1 << 20, 1 << 20));
    }

    /** Draws other settings for the same cell. They never assume a smaller clock drift. */
    Tuning tuning(SplittableRandom random) {
        return tuning(random, oneOf(random, SHORTEST_LEASE_MS, 600, LONGEST_LEASE_MS));
    }

    /** Same as {@link #tuning(SplittableRandom)}, with leases of {@code leaseMs}. */
    Tuning tuning(SplittableRandom random, long leaseMs) {
        Settings first = conditions.settings();
        Settings drawn = paxos(random, first.get(PAXOS_ANNOUNCE_MS) < first.get(PAXOS_HEARTBEAT_MS));
        Settings values = drawn.with(PAXOS_LEASE_MS, leaseMs)
                .with(PAXOS_GATHER_MS, first.get(PAXOS_GATHER_MS))
                .with(CHECKPOINT_CATCH_UP_COMMANDS, first.get(CHECKPOINT_CATCH_UP_COMMANDS))
                .with(CLOCK_DRIFT_PERCENT, Math.max(drawn.get(CLOCK_DRIFT_PERCENT), first.get(CLOCK_DRIFT_PERCENT)))
                .with(CLOCK_TICK_MS, 10 + random.nextLong(30))
                .with(FILES_MAX_CONTENT_BYTES, oneOf(random, 16, 32, 1 << 16))
                .with(CALLS_MAX_OPEN, random.nextInt(5) == 0 ? 4 : 1_000)
                .with(IDEMPOTENCY_KEEP_MS, oneOf(random, 20_000, 600_000))
                .with(CHECKPOINT_LOG_BYTES, 1 << 20)
                .with(CHECKPOINT_SLOTS, 5 + random.nextInt(100));
        int nodesPerStep = 1 + random.nextInt(3);
        return new Tuning(values.with(DIGEST_EVERY_SLOTS, 5 + random.nextInt(26)), nodesPerStep);
    }

    private static Set<Fault> faults(SplittableRandom random) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        draw(EnumSet.range(Fault.CRASH, Fault.TAKE_TURNS), random, faults);
        return faults;
    }

    private static void draw(Set<Fault> from, SplittableRandom random, Set<Fault> drawn) {
        for (Fault fault : from) {
            if (random.nextInt(5) < 2) {
                drawn.add(fault);
            }
        }
    }

    private static int oneOf(SplittableRandom random, int... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
