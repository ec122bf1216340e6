package io.lockservice.client.evidence;

import static io.lockservice.process.Waiting.until;

import io.lockservice.client.registry.Instance;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Registration;
import io.lockservice.process.CellProcesses;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Kills or pauses something in each round, and then compares all answers of that time with the ledger. */
final class RegistryRounds {
    static final long LEASE_MS = 2_000;
    static final long MAX_STALE_MS = 2_000;
    private static final long MEMORY_NANOS = ms(60_000);

    private static final int MAX_WRONG = 20;

    private final CellProcesses cell;
    private final RegistryLedger ledger;
    private final InstancePrograms programs;
    private final Observers observers;
    private final NameRegistry registry;
    private final Random random;
    private final Durations durations = new Durations();
    private final List<String> events = new ArrayList<>();
    private final Deque<Round> deck = new ArrayDeque<>();
    private final long startNanos = System.nanoTime();
    private long answers;

    /** The kinds of rounds. */
    enum Round {
        INSTANCE_DIES,
        INSTANCE_RESTARTS,
        INSTANCE_STOPS,
        LEADER_DIES,
        LEADER_AND_INSTANCE_DIE,
        MOST_AND_INSTANCE_DIE,
        ALL_DIE,
        ALL_AND_INSTANCE_DIE
    }

    /**
     * What was done in a round.
     *
     * @param nanos the time of the failure; if most replicas were killed, the time of their restart
     * @param dead the instance that died or was paused; null if every instance must be shown all the time
     * @param untilNanos when a paused instance continued
     * @param away the replicas that were down, whose answers are not measured
     */
    private record Happened(long nanos, @Nullable KnownInstance dead, long untilNanos, List<Integer> away) {}

    RegistryRounds(
            CellProcesses cell,
            RegistryLedger ledger,
            InstancePrograms programs,
            Observers observers,
            NameRegistry registry,
            Random random) {
        this.cell = cell;
        this.ledger = ledger;
        this.programs = programs;
        this.observers = observers;
        this.registry = registry;
        this.random = random;
    }

    static long ms(long value) {
        return TimeUnit.MILLISECONDS.toNanos(value);
    }

    /** Runs rounds in random order. Each kind comes once before any is repeated. */
    void run(int rounds, List<Round> kinds) throws Exception {
        awaitRight();
        for (int i = 1; i <= rounds; i++) {
            if (deck.isEmpty()) {
                List<Round> all = new ArrayList<>(kinds);
                Collections.shuffle(all, random);
                deck.addAll(all);
            }
            programs.awaitSpare();
            round(deck.pop(), i);
        }
    }

    private void round(Round round, int number) throws Exception {
        note("round " + number + ": " + round);
        Happened happened = switch (round) {
            case INSTANCE_DIES -> instanceDies();
            case INSTANCE_RESTARTS -> instanceRestarts();
            case INSTANCE_STOPS -> instanceStops();
            case LEADER_DIES -> replicasDie(List.of(cell.awaitLeader(0)), null, number);
            case LEADER_AND_INSTANCE_DIE -> replicasDie(List.of(cell.awaitLeader(0)), programs.any(random), number);
            case MOST_AND_INSTANCE_DIE -> replicasDie(most(), programs.any(random), number);
            case ALL_DIE -> replicasDie(CellProcesses.ALL, null, number);
            case ALL_AND_INSTANCE_DIE -> replicasDie(CellProcesses.ALL, programs.any(random), number);
        };
        settle(round, happened);
    }

    private List<Integer> most() {
        List<Integer> all = new ArrayList<>(CellProcesses.ALL);
        Collections.shuffle(all, random);
        return List.copyOf(all.subList(0, 2));
    }

    private Happened instanceDies() throws Exception {
        InstancePrograms.Running victim = programs.any(random);
        long diedNanos;
        try (LeaseProbe probe = probe(victim)) {
            victim.process().close();
            diedNanos = System.nanoTime();
            note(victim.instance() + " died");
            awaitGone(victim, probe);
            end(victim, probe, diedNanos);
        }
        replace(victim);
        return new Happened(diedNanos, victim.instance(), 0, List.of());
    }

    private void replace(InstancePrograms.Running dead) throws Exception {
        InstancePrograms.Running next = programs.replace(dead);
        long beganNanos = System.nanoTime();
        long atNanos = InstancePrograms.registered(next);
        note(next.instance() + " registered");
        durations.add("an instance registers", atNanos - beganNanos);
    }

    private Happened instanceRestarts() throws Exception {
        InstancePrograms.Running victim = programs.any(random);
        long beganNanos;
        try (LeaseProbe probe = probe(victim)) {
            victim.process().close();
            long diedNanos = System.nanoTime();
            note(victim.instance() + " died");
            beganNanos = System.nanoTime();
            victim.entry().mayEnd(beganNanos);
            InstancePrograms.Running next = programs.replace(victim);
            long atNanos = InstancePrograms.registered(next);
            note(next.instance() + " registered in its place");
            victim.entry().goneBy(atNanos);
            durations.add("an instance takes its own place again", atNanos - beganNanos);
            // The end of the old session must not delete the new entry.
            awaitEnd(probe);
            end(victim, probe, diedNanos);
        }
        return new Happened(beganNanos, null, 0, List.of());
    }

    private Happened instanceStops() throws Exception {
        InstancePrograms.Running victim = programs.any(random);
        long stoppedNanos;
        try (LeaseProbe probe = probe(victim)) {
            victim.process().signal("STOP");
            stoppedNanos = System.nanoTime();
            note(victim.instance() + " stopped");
            awaitGone(victim, probe);
            end(victim, probe, stoppedNanos);
        }
        long goesOnNanos = System.nanoTime();
        victim.again(ledger.begins(victim.instance(), goesOnNanos));
        victim.process().signal("CONT");
        long atNanos = InstancePrograms.registered(victim);
        note(victim.instance() + " goes on, and is registered");
        durations.add("an instance that goes on registers", atNanos - goesOnNanos);
        return new Happened(stoppedNanos, victim.instance(), goesOnNanos, List.of());
    }

    /** Kills replicas and restarts them. Also kills {@code victim} unless it is null. */
    private Happened replicasDie(List<Integer> replicas, InstancePrograms.@Nullable Running victim, int number)
            throws Exception {
        LeaseProbe probe = victim == null ? null : probe(victim);
        try {
            boolean leaderDies = replicas.contains(cell.awaitLeader(0));
            long diedNanos = System.nanoTime();
            ledger.away(replicas, leaderDies, diedNanos);
            cell.kill(replicas);
            note("replicas " + replicas + " died");
            if (victim != null) {
                victim.process().close();
                note(victim.instance() + " died");
            }
            long deadNanos = System.nanoTime();
            boolean isMost = replicas.size() > 1;
            if (isMost) {
                long refusesMs = (leaderDies ? 0 : RegistryLedger.LEADER_LEASE_MS) + MAX_STALE_MS + 800;
                LockSupport.parkNanos(ms(replicas.size() == 2 ? refusesMs : 300 + random.nextInt(2_500)));
            } else {
                registersMeanwhile(number);
                LockSupport.parkNanos(ms(random.nextInt(1_000)));
            }
            long startedNanos = System.nanoTime();
            ledger.starting(startedNanos);
            replicas.forEach(cell::start);
            note("replicas " + replicas + " started");
            cell.awaitAllReady();
            ledger.whole(System.nanoTime());
            note("whole");
            durations.add(
                    "replicas " + (isMost ? "(most or all)" : "(one)") + " started until whole",
                    System.nanoTime() - startedNanos);
            if (victim != null && probe != null) {
                awaitGone(victim, probe);
                end(victim, probe, deadNanos);
                replace(victim);
            }
            return new Happened(
                    isMost ? startedNanos : diedNanos,
                    victim == null ? null : victim.instance(),
                    0,
                    isMost ? List.of() : replicas);
        } finally {
            if (probe != null) {
                probe.close();
            }
        }
    }

    /** Without a leader, registering an instance and resolving a new name wait for the next leader. */
    private void registersMeanwhile(int number) throws Exception {
        long beganNanos = System.nanoTime();
        Registration own = registry.register("own", "in-round-" + number, Instance.at("127.0.0.1", 1));
        Future<Void> registered = own.registered();
        Future<Void> resolved = registry.resolve("new-" + number).map(service -> {
            service.close();
            return null;
        });
        await(resolved);
        durations.add("resolving a new name while the leader dies", System.nanoTime() - beganNanos);
        await(registered);
        durations.add("registering while the leader dies", System.nanoTime() - beganNanos);
        own.deregister();
    }

    private static void await(Future<Void> future) throws Exception {
        future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    // When an instance ends

    private LeaseProbe probe(InstancePrograms.Running victim) throws InterruptedException {
        String session = until(
                        "HTTP shows " + victim.instance(),
                        () -> Optional.ofNullable(observers.session(victim.instance())),
                        Optional::isPresent)
                .orElseThrow();
        return new LeaseProbe(cell, session).start();
    }

    private void awaitGone(InstancePrograms.Running victim, LeaseProbe probe) {
        awaitEnd(probe);
        long fromNanos = System.nanoTime();
        until(
                victim.instance() + " is gone",
                () -> observers.lastSince(fromNanos),
                last -> last.size() == views()
                        && last.values().stream().noneMatch(seen -> shows(seen, victim.instance())));
        note(victim.instance() + " is gone");
    }

    private void awaitEnd(LeaseProbe probe) {
        until("the session ends", probe::probes, all -> all.stream().anyMatch(each -> each.remainingMs() < 0));
    }

    private static boolean shows(Observation seen, KnownInstance instance) {
        return seen.outcome() != Observation.Outcome.ANSWER || seen.instances().contains(instance);
    }

    /** Records when the registration of {@code victim} may and must end, according to the cell's answers about its session. */
    private void end(InstancePrograms.Running victim, LeaseProbe probe, long deadNanos) {
        List<LeaseProbe.Probe> probes = probe.probes();
        // The cell must keep the lease that it has reported, even if the program is dead.
        long leastNanos = probes.stream()
                .filter(each -> each.remainingMs() >= 0)
                .mapToLong(LeaseProbe.Probe::leastNanos)
                .max()
                .orElse(deadNanos);
        victim.entry().mayEnd(leastNanos);
        probes.stream().filter(each -> each.remainingMs() < 0).forEach(each -> {
            victim.entry().goneBy(each.answeredNanos());
            durations.add("a lease that is over until its session is", Math.max(0, each.answeredNanos() - leastNanos));
        });
    }

    // Observations

    private static int views() {
        return 2 * CellProcesses.ALL.size() + 1;
    }

    /** Waits until every view shows exactly the registered instances, and returns them. */
    private Set<KnownInstance> awaitRight() {
        Set<KnownInstance> right = Set.copyOf(ledger.present());
        long fromNanos = System.nanoTime();
        until(
                "all answers are " + right,
                () -> observers.lastSince(fromNanos),
                last -> last.size() == views() && last.values().stream().allMatch(seen -> isRight(seen, right)));
        ledger.settled(fromNanos, System.nanoTime());
        return right;
    }

    private void settle(Round round, Happened happened) {
        Set<KnownInstance> right = awaitRight();
        List<Observation> seen = observers.take();
        answers += seen.size();
        for (Observation.View view :
                seen.stream().map(Observation::view).distinct().toList()) {
            List<Observation> here =
                    seen.stream().filter(each -> each.view().equals(view)).toList();
            if (!happened.away().contains(view.replica())) {
                measure(round, view, here, right, happened);
            }
        }
        List<String> wrong = new ArrayList<>(ledger.wrong(seen));
        wrong.addAll(programs.complaints());
        if (!wrong.isEmpty()) {
            throw new AssertionError(wrong.size() + " answers are wrong, the first of them:\n"
                    + String.join("\n", wrong.subList(0, Math.min(MAX_WRONG, wrong.size()))));
        }
        ledger.forgetBefore(happened.nanos() - MEMORY_NANOS);
    }

    private static boolean isRight(Observation seen, Set<KnownInstance> right) {
        return seen.outcome() == Observation.Outcome.ANSWER && seen.instances().equals(right);
    }

    private void measure(
            Round round, Observation.View view, List<Observation> seen, Set<KnownInstance> right, Happened happened) {
        KnownInstance dead = happened.dead();
        if (dead == null) {
            long lastWrong = seen.stream()
                    .filter(each -> !isRight(each, right))
                    .mapToLong(Observation::answeredNanos)
                    .max()
                    .orElse(happened.nanos());
            long rightNanos = seen.stream()
                    .filter(each -> isRight(each, right))
                    .mapToLong(Observation::answeredNanos)
                    .filter(at -> at > lastWrong)
                    .min()
                    .orElse(lastWrong);
            durations.add(round + ": right in " + view.kind(), Math.max(0, rightNanos - happened.nanos()));
        } else {
            seen.stream()
                    .filter(each -> each.instances().contains(dead))
                    .filter(each -> round != Round.INSTANCE_STOPS || each.sentNanos() < happened.untilNanos())
                    .mapToLong(Observation::sentNanos)
                    .max()
                    .ifPresent(last ->
                            durations.add(round + ": gone from " + view.kind(), Math.max(0, last - happened.nanos())));
        }
        if (view.kind() == Observation.Kind.COPY) {
            seen.stream()
                    .mapToLong(each -> each.answeredNanos() - each.sentNanos())
                    .max()
                    .ifPresent(longest -> durations.add("longest call of a copy in a round", longest));
        }
    }

    private void note(String what) {
        events.add("%7d ms (%d) %s"
                .formatted(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos), System.nanoTime(), what));
    }

    /** The latest events, for the message of a failed test. */
    String events() {
        return String.join("\n", events.subList(Math.max(0, events.size() - 60), events.size()));
    }

    @Override
    public String toString() {
        return answers + " answers, all right\n" + durations;
    }
}
