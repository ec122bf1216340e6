package io.lockservice.client.soak;

import static io.lockservice.client.soak.Fleet.letWork;
import static io.lockservice.client.soak.Fleet.spread;
import static io.lockservice.client.soak.Kind.EVERYBODY;
import static io.lockservice.client.soak.Kind.NOBODY;
import static io.lockservice.client.soak.Kind.WITHOUT_RETRIES;
import static io.lockservice.process.CellProcesses.ALL;
import static io.lockservice.process.Waiting.result;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Holders in every client meet pauses, stalled disks and lost packets. It tests what {@code docs/using/guarantees.md} promises for
 * those.
 *
 * <p>These are the steps. Nobody may get an error, unless the step allows it:
 *
 * <ul>
 *   <li>{@code pauses}: the leader pauses for 0.4 to 0.9 s, 11 times.
 *   <li>{@code all-pause}: all replicas pause for 0.7 to 1.5 s. The leader must stay.
 *   <li>{@code stutter}: the leader runs for 0.1 s after each 0.3 s, and then after each 0.4 s.
 *   <li>{@code throttle}: the leader runs for 20 ms of each 100.
 *   <li>{@code loss}: 1 % of the packets are lost for 25 s.
 *   <li>{@code disk}: the leader's file system is frozen for 1.5, 3 and 8 s, and the leader must stay. Then it is frozen for 15 s, and
 *       the leader must hand over.
 *   <li>{@code two-disks}: the file systems of the leader and a follower are frozen for 10 s. The leader must stay. Errors are allowed for writers.
 *   <li>{@code blip}: the network is gone for 1 s. Errors are allowed for plain requests.
 *   <li>{@code hang}, {@code death}: a follower and then the leader hang for 14 s, or their machines die. Errors are allowed for plain
 *       requests.
 *   <li>{@code outage}: the commands end, and the network is gone for 2 s. Errors are allowed for plain requests.
 * </ul>
 */
final class RoughDay {
    static final String STEPS = "pauses,all-pause,stutter,throttle,loss,disk,two-disks,blip,hang,death,outage";

    /** The disturbances that a holder outlasts: with {@code lockctl}, and with a library. */
    private static final Duration BLIP = Duration.ofSeconds(1);

    private static final Duration OUTAGE = Duration.ofMillis(Integer.getInteger("day.outageMs", 2_000));

    /** A call succeeds if so much of its timeout remains after a disturbance. */
    private static final Duration TO_RECOVER = Duration.ofSeconds(5);

    /** Longer than a lease, so that a holder must get past the fault. */
    private static final Duration LASTING = Duration.ofSeconds(14);

    /** Longer than a timeout, so that each harm shows in its own step. */
    private static final Duration REST = Duration.ofSeconds(11);

    /** After so long, the leader's lease is short again. */
    private static final Duration BETWEEN = Duration.ofSeconds(4);

    private final SoakCell cell;
    private final Fleet fleet;
    private final List<Program.Way> ways;
    private final Faults faults;
    private final Report report;
    private final List<LockctlHolder> commands = new ArrayList<>();

    /** The replica that led when the step began, and one that did not. */
    private int leader;

    private int follower;

    RoughDay(SoakCell cell, Fleet fleet, List<Program.Way> ways) throws IOException {
        this.cell = cell;
        this.fleet = fleet;
        this.ways = ways;
        faults = new Faults(cell.processes);
        report = new Report(cell, fleet);
    }

    void run(String names) throws Exception {
        List<Report.Step> steps =
                Stream.of(names.split(",", -1)).map(this::named).toList();
        try {
            report.step("canaries", NOBODY, fleet::tryEachKind);
            report.step("start", NOBODY, this::start);
            PlainRequests requests = new PlainRequests(cell, fleet.tally);
            try (requests) {
                for (Report.Step each : steps) {
                    each.take();
                }
            }
            report.step("stop", NOBODY, () -> spread(BETWEEN, fleet.programs(), fleet::stop));
        } finally {
            endCommands();
        }
        report.assertPassed();
    }

    private void start() throws Exception {
        spread(LASTING, fleet.roles, fleet::start);
        for (Program.Way way : ways) {
            String name = way.proxy() == null ? "lockctl" : "lockctl-" + way.proxy();
            commands.add(new LockctlHolder(name, way.urls(), cell.directory, fleet.tally));
        }
        fleet.awaitAgreement();
    }

    private void endCommands() {
        commands.forEach(LockctlHolder::close);
        commands.clear();
    }

    private Report.Step named(String name) {
        return switch (name) {
            case "pauses" -> () -> step("the leader pauses for 0.4 to 0.9 s, 11 times", NOBODY, this::pauseLeaders);
            case "all-pause" -> () -> keepsLeader("all pause for 0.7 to 1.5 s, 3 times", NOBODY, this::pauseAll);
            case "stutter" ->
                () -> {
                    stutter(300, 100);
                    stutter(400, 100);
                };
            case "throttle" -> () -> stutter(80, 20);
            case "loss" ->
                () -> step(
                        "1 % of the packets are lost",
                        NOBODY, () -> faults.losePackets(ALL, 0.01, () -> letWork(Duration.ofSeconds(25))));
            case "disk" -> this::stallLeadersDisk;
            case "two-disks" -> this::stallTwoDisks;
            case "blip" -> () -> cutNetwork(BLIP);
            case "hang" ->
                () -> {
                    step(
                            "a follower hangs",
                            WITHOUT_RETRIES,
                            () -> faults.pause(List.of(follower), LASTING.toMillis()));
                    step("the leader hangs", WITHOUT_RETRIES, () -> faults.pause(List.of(leader), LASTING.toMillis()));
                };
            case "death" ->
                () -> {
                    step("a follower's machine dies", WITHOUT_RETRIES, () -> killMachine(follower));
                    step("the leader's machine dies", WITHOUT_RETRIES, () -> killMachine(leader));
                };
            case "outage" ->
                () -> {
                    endCommands();
                    cutNetwork(OUTAGE);
                };
            default -> throw new IllegalArgumentException("there is no step '" + name + "'. Choose from " + STEPS);
        };
    }

    private Tally.Sheet step(String name, Set<Kind> excused, Report.Step fault) throws Exception {
        leader = cell.leader();
        follower = leader % ALL.size() + 1;
        long before = epoch();
        return report.step(name, excused, () -> {
            fault.take();
            letWork(REST);
            fleet.awaitAgreement();
            Report.print("  %d changes of leader", epoch() - before);
        });
    }

    private Tally.Sheet keepsLeader(String name, Set<Kind> excused, Report.Step fault) throws Exception {
        long before = epoch();
        Tally.Sheet sheet = step(name, excused, fault);
        report.check(epoch() == before, name + ": the leader has changed");
        return sheet;
    }

    private long epoch() throws InterruptedException {
        return cell.status().getLong("epoch");
    }

    private void pauseLeaders() throws Exception {
        for (long ms = 400; ms <= 900; ms += 50) {
            faults.pause(List.of(cell.leader()), ms);
            letWork(BETWEEN);
        }
    }

    private void pauseAll() throws Exception {
        for (long ms : List.of(700, 1_100, 1_500)) {
            letWork(BETWEEN);
            faults.pause(ALL, ms);
        }
    }

    private void stutter(long pauseMs, long runMs) throws Exception {
        step(
                "the leader runs for %d ms after each %d ms".formatted(runMs, pauseMs),
                NOBODY,
                () -> faults.stutter(List.of(leader), pauseMs, runMs, Duration.ofSeconds(20)));
    }

    private void stallLeadersDisk() throws Exception {
        keepsLeader("the leader's disk stalls for 1.5, 3 and 8 s", NOBODY, () -> {
            for (long ms : List.of(1_500, 3_000, 8_000)) {
                letWork(BETWEEN);
                faults.stallDisks(List.of(leader), ms);
            }
        });
        String name = "the leader's disk hangs for 15 s";
        step(name, NOBODY, () -> faults.stallDisks(List.of(leader), 15_000));
        report.check(cell.leader() != leader, name + ": the leader has stayed");
    }

    /** Writes must wait, but reads and keep-alives need no disk. */
    private void stallTwoDisks() throws Exception {
        String name = "the disks of the leader and a follower stall for 10 s";
        Tally.Sheet sheet = keepsLeader(name, EVERYBODY, () -> faults.stallDisks(List.of(leader, follower), 10_000));
        report.check(
                sheet.errors().stream().noneMatch(each -> each.text().startsWith(PlainRequests.READ)),
                name + ": reads have failed");
    }

    /** Each program begins a call when the network goes. */
    private void cutNetwork(Duration length) throws Exception {
        String name = "the network is gone for " + length.toMillis() + " ms";
        Tally.Sheet sheet = step(name, WITHOUT_RETRIES, () -> {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            faults.losePackets(ALL, 1, () -> {
                fleet.programs().forEach(each -> calls.add(each.readAndLock()));
                letWork(length);
            });
            calls.forEach(each -> result(each));
        });
        report.check(
                sheet.percentileMs("read", 99) <= length.plus(TO_RECOVER).toMillis(),
                name + ": reads have recovered too late");
    }

    /** Unlike a dead process, a dead machine refuses no connection. */
    private void killMachine(int id) throws Exception {
        faults.losePackets(List.of(id), 1, () -> {
            report.noteCpuTime();
            cell.processes.kill(id);
            letWork(LASTING);
        });
        cell.processes.start(id);
        cell.awaitReady();
    }
}
