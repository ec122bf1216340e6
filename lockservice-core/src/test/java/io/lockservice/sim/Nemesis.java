package io.lockservice.sim;

import static io.lockservice.settings.Setting.CLOCK_TICK_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.sim.cluster.Scheduler.MS;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.log.Configuration;
import io.lockservice.log.Member;
import io.lockservice.replica.Input;
import io.lockservice.sim.cluster.Cluster;
import io.lockservice.sim.cluster.Host;
import io.lockservice.sim.cluster.Marks;
import io.lockservice.sim.cluster.Subject;
import io.lockservice.sim.cluster.Tuning;
import io.lockservice.sim.cluster.Weather;
import io.lockservice.sim.cluster.Wording;
import io.lockservice.sim.invariant.OneValuePerSlot;
import io.lockservice.wire.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Injects faults, one after the other and sometimes several at once, until it is stopped. */
final class Nemesis {
    /** Minimum time between a configuration change and the loss of a disk, in either order. */
    private static final long LONG_AFTER_NANOS = 3_000 * MS;

    private static final Weather STORM = new Weather(0.3, 0.2, 5 * MS, 0.2, 500 * MS);

    private final Cluster cluster;
    private final Plan plan;
    private final SplittableRandom random;
    private final Marks marks;
    private final List<Plan.Fault> faults;
    private final OneValuePerSlot decided;
    private final Set<Plan.Fault> struck = EnumSet.noneOf(Plan.Fault.class);
    private final Upgrades upgrades;
    private Wording wording = Wording.THIS;
    private boolean stopped;
    private long reconfiguredNanos = -LONG_AFTER_NANOS;
    private long wipedNanos = -LONG_AFTER_NANOS;

    Nemesis(Cluster cluster, Plan plan, SplittableRandom random, Marks marks, OneValuePerSlot decided) {
        this.decided = decided;
        this.cluster = cluster;
        this.plan = plan;
        this.random = random;
        this.marks = marks;
        this.upgrades = new Upgrades(cluster, plan.guards().start().version, random, marks);
        this.faults = new ArrayList<>(plan.faults());
        faults.addAll(Collections.nCopies(
                plan.faults().contains(Plan.Fault.CHANGE_ROLE) ? faults.size() / 2 : 0, Plan.Fault.CHANGE_ROLE));
        // An upgrade takes several steps.
        faults.addAll(Collections.nCopies(
                plan.faults().contains(Plan.Fault.UPGRADE) ? faults.size() / 2 : 0, Plan.Fault.UPGRADE));
        faults.addAll(Collections.nCopies(
                plan.faults().contains(Plan.Fault.STOP_IN_ORDER) ? faults.size() : 0, Plan.Fault.STOP_IN_ORDER));
        faults.addAll(Collections.nCopies(
                plan.faults().contains(Plan.Fault.RETURN_LATE) ? faults.size() : 0, Plan.Fault.RETURN_LATE));
    }

    void start() {
        cluster.hosts().forEach(host -> host.disk().queueReads(true));
        if (!faults.isEmpty()) {
            cluster.scheduler().after(random.nextLong(plan.calmMs() * MS), this::strike);
        }
    }

    /** Repairs everything and injects no more faults. */
    void stop() {
        stopped = true;
        upgrades.complete();
        cluster.network().release();
        cluster.network().mend();
        cluster.network().widen();
        cluster.network().weather(Weather.CALM);
        for (Host host : cluster.hosts()) {
            host.disk().speed(plan.conditions().syncNanos());
            host.disk().queueReads(false);
            host.disk().makeRoom();
            host.disk().checkpoints().stopFailingTransfers();
            if (plan.guards().smallHeaps()) {
                host.limitHeap(1 << 30);
            }
            host.loseReports(false);
            host.callOff();
            host.resume();
            host.start();
        }
    }

    private void strike() {
        if (stopped) {
            return;
        }
        Plan.Fault fault = faults.get(random.nextInt(faults.size()));
        Host host = victim();
        if (fault == Plan.Fault.WIPE
                ? !mayWipe(host)
                : (fault == Plan.Fault.RECONFIGURE || fault == Plan.Fault.CHANGE_ROLE) && !mayReconfigure()) {
            start();
            return;
        }
        if (struck.add(fault)) {
            marks.hit(Plan.livesWith(fault));
        }
        switch (fault) {
            case CRASH -> {
                host.crash();
                startAgain(host);
            }
            case CRASH_AT_EFFECT -> {
                host.crashAfterEffects(random.nextInt(6));
                startAgain(host);
            }
            case STOP -> {
                host.stop();
                later(2_000, host::resume);
            }
            case STOP_AT_EFFECT -> host.stopAfterEffects(random.nextInt(6), random.nextLong(2_000 * MS));
            case SUSPEND -> {
                host.suspend();
                later(2_500, host::resume);
            }
            case PARTITION -> {
                partition(host);
                later(2_500, cluster.network()::mend);
            }
            case ONE_WAY -> {
                oneWay(host);
                later(2_500, cluster.network()::mend);
            }
            case BAD_WEATHER -> {
                cluster.network().weather(STORM);
                later(1_500, () -> cluster.network().weather(plan.conditions().weather()));
            }
            case SLOW_DISK -> {
                host.disk().speed(random.nextLong(300 * MS));
                later(2_000, () -> host.disk().speed(plan.conditions().syncNanos()));
            }
            case RESIGN -> cluster.hosts().forEach(each -> cluster.resign(each.id()));
            case RESTART_ALL -> restartAll();
            case RESTART_GRANTOR -> restartGrantor(host);
            case TAKE_TURNS -> takeTurns(host);
            case RECONFIGURE -> reconfigure(host);
            case CHANGE_ROLE -> changeRole(host);
            case WIPE -> wipe(host);
            case DISK_FULL -> fillDisks(host);
            case NEW_SETTINGS -> {
                Tuning next = plan.tuning(random);
                boolean alike = random.nextBoolean();
                restartEach(host, each -> each.tune(alike ? next : plan.tuning(random)));
            }
            case PATIENT_LEADER -> {
                cutOffPatient(host);
                return;
            }
            case NEW_VERSION -> {
                wording = wording == Wording.THIS ? Wording.OTHER : Wording.THIS;
                Wording next = wording;
                restartEach(host, each -> each.install(next));
            }
            case ASKED_TOO_SOON -> {
                askTooSoon(host);
                return;
            }
            case LEFT_BEHIND -> {
                leaveBehind(host);
                return;
            }
            case RESTART_WITHOUT_ONE -> restartWithout(host);
            case RETURN_LATE -> {
                returnLate(host);
                return;
            }
            case SLOW_LINE -> {
                cluster.network().narrow(host.id(), 1_000 + random.nextLong(30_000), random.nextLong(75 * MS), 100);
                later(4_000, cluster.network()::widen);
            }
            case STOP_IN_ORDER -> stopInOrder(host);
            case LATE_LEADER -> {
                cluster.network().hold(host.id());
                releaseOnceReplaced(host, 2L * Plan.LONGEST_LEASE_MS);
            }
            case UPGRADE ->
                upgrades.step(host, () -> restartEach(host, each -> each.install(Version.CURRENT)), this::startAgain);
            default -> throw new IllegalStateException("no such fault: " + fault);
        }
        start();
    }

    /** Usually the leader, because its failures are the most interesting. */
    private Host victim() {
        int leader = cluster.leader();
        int id = leader != 0 && random.nextInt(5) < 3
                ? leader
                : 1 + random.nextInt(cluster.hosts().size());
        return cluster.host(id);
    }

    private void startAgain(Host host) {
        later(random.nextInt(4) == 0 ? 3_000 : 400, host::start);
    }

    private void restartAll() {
        for (Host host : cluster.hosts()) {
            host.crash();
            startAgain(host);
        }
    }

    /** The disk has no spare room for a while, so that the stop finds commands that no checkpoint has. */
    private void stopInOrder(Host host) {
        host.offer(new Input.SpareRoomChanged(false));
        later(1_000, () -> {
            host.offer(new Input.SpareRoomChanged(random.nextInt(4) > 0));
            host.offer(new Input.Stopping());
            later(600, () -> {
                host.crash();
                startAgain(host);
            });
        });
    }

    /** No other fault happens while {@code away} is down, because the cell must go on. */
    private void returnLate(Host away) {
        away.crash();
        after(plan.conditions().settings().get(PAXOS_LEASE_MS) + 300, () -> {
            if (plan.faults().contains(Plan.Fault.RECONFIGURE) && mayReconfigure() && cluster.leader() != 0) {
                reconfigure(cluster.host(cluster.leader()));
            }
        });
        after(2_000 + random.nextLong(1_500), () -> {
            away.start();
            stallOnceBehind(away, 500);
            after(1_000, this::start);
        });
    }

    /** Gives a donor the time for its checkpoint. The short log of a run would otherwise always come first. */
    private void stallOnceBehind(Host host, long withinMs) {
        if (host.isRunning() && cluster.status(host.id()).leader() != 0) {
            after(plan.conditions().settings().get(CLOCK_TICK_MS), host::stop);
            after(400, host::resume);
        } else if (withinMs > 0) {
            after(1, () -> stallOnceBehind(host, withinMs - 1));
        }
    }

    private void restartWithout(Host away) {
        for (Host host : cluster.hosts()) {
            host.crash();
            after(host == away ? 4_000 : 1 + random.nextLong(300), host::start);
        }
    }

    /** The answers of {@code former} then arrive just after the calls were sent to its successor. */
    private void releaseOnceReplaced(Host former, long withinMs) {
        boolean isReplaced = cluster.hosts().stream()
                .filter(Host::isRunning)
                .anyMatch(each -> !List.of(0, former.id(), each.id())
                        .contains(cluster.status(each.id()).leader()));
        if (isReplaced || withinMs <= 0) {
            cluster.network().release();
        } else {
            after(2, () -> releaseOnceReplaced(former, withinMs - 2));
        }
    }

    /** Restarts all replicas with a change, either one after the other or all at the same time. */
    private void restartEach(Host first, Consumer<Host> change) {
        boolean atOnce = random.nextInt(3) == 0;
        long stepNanos = atOnce ? 0 : random.nextLong(1_500 * MS);
        int count = cluster.hosts().size();
        for (int i = 0; i < count; i++) {
            Host host = cluster.host((first.id() - 1 + i) % count + 1);
            unlessStopped(i * stepNanos, () -> {
                host.crash();
                change.accept(host);
                startAgain(host);
            });
        }
    }

    /**
     * Cuts off a replica that was asked to lead and has longer leases than the others. The others have shorter leases
     * from the start, or get them when it is cut off. No other fault happens in the meantime.
     */
    private void cutOffPatient(Host patient) {
        boolean later = random.nextBoolean();
        List<Host> others =
                cluster.hosts().stream().filter(each -> each != patient).toList();
        long longMs = Plan.LONGEST_LEASE_MS;
        restartWith(longMs, List.of(patient));
        restartWith(later ? longMs : Plan.SHORTEST_LEASE_MS, others);
        ClientCall lead = ClientCall.of(new Request.MoveLeader(patient.id()));
        after(2 * longMs, () -> patient.call(lead, 400, Input.Called.LINEARIZABLE, answer -> {}));
        after(2 * longMs + 600, () -> {
            marks.hit(cluster.leader() == patient.id() ? "patient leader cut off" : "patient replica cut off");
            cluster.partition(patient.id());
            if (later) {
                restartWith(Plan.SHORTEST_LEASE_MS, others);
            }
        });
        after(3 * longMs + 600, () -> {
            cluster.network().mend();
            start();
        });
    }

    private void restartWith(long leaseMs, List<Host> hosts) {
        for (Host host : hosts) {
            host.crash();
            host.tune(plan.tuning(random, leaseMs));
            after(30, host::start);
        }
    }

    private void restartGrantor(Host leader) {
        int count = cluster.hosts().size();
        int impatient = leader.id() % count + 1;
        cluster.network().cutBoth(leader.id(), impatient);
        long leaseMs = plan.conditions().settings().get(PAXOS_LEASE_MS);
        cluster.scheduler().after((leaseMs + random.nextLong(leaseMs)) * MS, () -> {
            if (stopped) {
                return;
            }
            cluster.partition(leader.id());
            for (Host other : cluster.hosts()) {
                if (other != leader && other.id() != impatient) {
                    other.crash();
                    later(30, other::start);
                }
            }
            later(2 * leaseMs, cluster.network()::mend);
        });
    }

    private void takeTurns(Host leader) {
        cluster.partition(leader.id());
        long leaseMs = plan.conditions().settings().get(PAXOS_LEASE_MS);
        cluster.scheduler().after((2 * leaseMs + random.nextLong(leaseMs)) * MS, () -> {
            int successor = cluster.leader();
            if (stopped || successor == 0) {
                return;
            }
            cluster.host(successor).crashAfterEffects(random.nextInt(30));
            startAgain(cluster.host(successor));
            later(30, cluster.network()::mend);
        });
    }

    /**
     * Whether {@code host} can lose its disk: a majority of the current voters, and of any proposed configuration, must
     * keep its data. No cell survives more than that.
     */
    private boolean mayWipe(Host host) {
        return cluster.scheduler().now() - reconfiguredNanos >= LONG_AFTER_NANOS && isWhole() && canLose(host);
    }

    private void wipe(Host host) {
        wipedNanos = cluster.scheduler().now();
        marks.hit(decided.configuration() == null ? "wiped before it was founded" : "wiped");
        host.wipe();
        if (plan.conditions().harsh() && random.nextBoolean()) {
            host.setClockBack(random.nextLong(10_000), random.nextInt(1_000));
            marks.hit("new data directory with the clock behind");
        }
        startAgain(host);
    }

    private boolean isWhole() {
        Configuration cell = decided.configuration();
        if (cell == null) {
            return cluster.hosts().stream().allMatch(each -> each.dataIncarnation() == each.id());
        }
        return cell.members().stream().filter(Member::voter).allMatch(this::isIntact);
    }

    private boolean isIntact(Member member) {
        Host host = cluster.host(member.id());
        return member.incarnation() == host.dataIncarnation() && host.isComplete();
    }

    private boolean canLose(Host host) {
        List<Configuration> all = new ArrayList<>(decided.pendingConfigurations());
        Configuration cell = decided.configuration();
        if (cell != null) {
            all.add(cell);
            // A configuration change is complete only once another voter has it on disk.
            boolean isKnown = cell.members().stream()
                    .filter(member -> member.voter() && member.id() != host.id() && isIntact(member))
                    .anyMatch(member -> knows(cluster.host(member.id()), decided.configurationSlot()));
            if (!isKnown && decided.configurationSlot() > 1) {
                return false;
            }
        }
        return all.stream()
                .allMatch(each -> each.isQuorum(each.members().stream()
                        .filter(member -> member.id() != host.id() && isIntact(member))
                        .map(Member::id)
                        .toList()));
    }

    /** A process that has found a peer's checkpoint unreadable knows less than its log says. */
    private static boolean knows(Host host, long slot) {
        Subject running = host.subject();
        return host.disk().durablyChosenSlot() >= slot
                && (running == null || running.status().chosenSlot() >= slot);
    }

    private boolean mayReconfigure() {
        return cluster.scheduler().now() - wipedNanos >= LONG_AFTER_NANOS && isWhole();
    }

    /** Adds a spare as an observer, or gives a member the role that it does not have. */
    private void changeRole(Host through) {
        int id = random.nextInt(4) == 0
                ? through.id()
                : 1 + random.nextInt(cluster.hosts().size());
        Configuration cell = decided.configuration();
        Request request = cell == null || cell.member(id).isEmpty()
                ? new Request.AddObserver(new Request.AddReplica(id, "replica-" + id, 1, 1))
                : new Request.SetVote(id, cell.isObserver(id));
        if (through.version() == Version.CURRENT) {
            change(through, id, request);
        }
    }

    private void reconfigure(Host through) {
        boolean add = random.nextBoolean();
        List<Integer> members = cluster.members().stream().map(Host::id).toList();
        List<Integer> ids = cluster.hosts().stream()
                .map(Host::id)
                .filter(id -> add != members.contains(id))
                .toList();
        int id = ids.isEmpty() ? members.get(0) : ids.get(random.nextInt(ids.size()));
        Request request = add
                ? new Request.AddReplica(id, "replica-" + id, 1, 1)
                : new Request.RemoveReplica(id, random.nextInt(4) == 0);
        change(through, id, request);
    }

    private void change(Host through, int id, Request request) {
        reconfiguredNanos = cluster.scheduler().now();
        cluster.host(id).start();
        through.call(
                ClientCall.of(request),
                2_000,
                Input.Called.LINEARIZABLE,
                answer -> marks.hit(request.getClass().getSimpleName() + " "
                        + (answer.reply() instanceof Reply.Failed failed
                                ? failed.problem().code().label()
                                : "done")));
    }

    /** Fills one disk or all of them. Each gets free space again after a while. */
    private void fillDisks(Host one) {
        List<Host> filled = random.nextInt(3) == 0 ? List.of(one) : cluster.hosts();
        int reserveRecords = random.nextInt(3) == 0 ? random.nextInt(20) : 1_000;
        for (Host host : filled) {
            host.disk().fill(reserveRecords);
            later(5_000, host.disk()::makeRoom);
        }
    }

    /**
     * Cuts a replica off for so long that it needs a checkpoint. Other faults would stop the cell from dropping its
     * log.
     */
    private void leaveBehind(Host host) {
        cluster.partition(host.id());
        cluster.scheduler().after((1_500 + random.nextLong(3_000)) * MS, () -> {
            if (stopped) {
                return;
            }
            cluster.network().mend();
            if (random.nextBoolean()) {
                later(500, () -> {
                    host.crash();
                    startAgain(host);
                });
            }
            start();
        });
    }

    /**
     * What {@code host} accepts while it is cut off is never chosen. A replica that has lost its disk and can reach
     * only {@code host} must not learn it from there, and {@code host} must not use it after a restart. No other fault
     * happens in the meantime.
     */
    private void askTooSoon(Host host) {
        List<Host> others =
                cluster.hosts().stream().filter(each -> each != host).toList();
        Host newcomer = others.get(random.nextInt(others.size()));
        boolean takesOver = random.nextBoolean();
        cluster.partition(host.id());
        long backMs = 2 * plan.conditions().settings().get(PAXOS_LEASE_MS);
        if (takesOver) {
            backMs = forgetLog(others, backMs);
            after(
                    backMs,
                    () -> host.crashAfterTakeOver(random.nextInt(4), () -> {
                        marks.hit("killed while taking over");
                        after(50, host::start);
                        after(100, () -> learnOnlyFrom(host, newcomer));
                    }));
        } else {
            backMs += 500;
            after(backMs, () -> host.disk().speed(2_000 * MS));
            after(backMs + 400, () -> learnOnlyFrom(host, newcomer));
        }
        after(backMs, cluster.network()::mend);
        after(backMs + 3_000, () -> {
            host.disk().speed(plan.conditions().syncNanos());
            cluster.network().mend();
            if (mayWipe(host)) {
                wipedNanos = cluster.scheduler().now();
                host.loseCheckpoints();
            } else {
                host.crash();
            }
            startAgain(host);
            start();
        });
    }

    /**
     * Makes {@code hosts} take checkpoints, drop the log covered by them, and restart one after the other. Returns the
     * time at which this is done.
     */
    private long forgetLog(List<Host> hosts, long fromMs) {
        for (int i = 0; i < 4; i++) {
            after(fromMs + i * 300L, () -> hosts.forEach(each -> each.offer(new Input.CheckpointWanted())));
        }
        long doneMs = fromMs + 1_200;
        for (Host each : hosts) {
            after(doneMs, each::crash);
            after(doneMs + 50, each::start);
            doneMs += 250;
        }
        return doneMs;
    }

    private void learnOnlyFrom(Host host, Host newcomer) {
        if (mayWipe(newcomer)) {
            wipe(newcomer);
            cluster.hosts().stream()
                    .filter(each -> each != host && each != newcomer)
                    .forEach(each -> cluster.network().cutBoth(each.id(), newcomer.id()));
        }
    }

    private void partition(Host host) {
        int companions = random.nextInt(cluster.hosts().size() - 1);
        Integer[] group = new Integer[companions + 1];
        for (int i = 0; i <= companions; i++) {
            group[i] = (host.id() - 1 + i) % cluster.hosts().size() + 1;
        }
        cluster.partition(group);
    }

    private void oneWay(Host host) {
        boolean out = random.nextBoolean();
        for (Host other : cluster.hosts()) {
            if (other != host && random.nextInt(3) > 0) {
                cluster.network().cut(out ? host.id() : other.id(), out ? other.id() : host.id());
            }
        }
    }

    private void later(long maxMs, Runnable action) {
        unlessStopped(random.nextLong(maxMs * MS), action);
    }

    private void after(long ms, Runnable action) {
        unlessStopped(ms * MS, action);
    }

    private void unlessStopped(long delayNanos, Runnable action) {
        cluster.scheduler().after(delayNanos, () -> {
            if (!stopped) {
                action.run();
            }
        });
    }
}
