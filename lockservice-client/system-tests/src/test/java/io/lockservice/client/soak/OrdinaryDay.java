package io.lockservice.client.soak;

import static io.lockservice.client.soak.Fleet.letWork;
import static io.lockservice.client.soak.Fleet.spread;
import static io.lockservice.client.soak.Kind.EVERYBODY;
import static io.lockservice.client.soak.Kind.NOBODY;
import static io.lockservice.client.soak.Kind.WITHOUT_RETRIES;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.lockservice.client.languages.PrintedProxy;
import io.lockservice.process.CellProcesses;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What a fleet and its operator do on an ordinary day.
 *
 * <p>200 programs use the Go client with its defaults, and 24 each the Python, Node and Java clients. Each has a client of its own, but
 * up to 100 of one language share a process. A program holds a lock for its whole life, registers, campaigns, watches a setting and
 * follows two services. It reads every 10 s and waits for another lock every 20 s. Twenty programs share a service, an election and that
 * lock.
 *
 * <p>24 more programs use plain HTTP, with leases and timeouts of 30 s. They do not campaign, and each failed request counts as an
 * error. A third of all programs are given only the observer. A ninth are behind HAProxy, and the others get the
 * voters in three orders.
 *
 * <p>These are the steps. Nobody may get an error, unless the step allows it:
 *
 * <ul>
 *   <li>canaries: one program of each kind starts and stops.
 *   <li>start: the programs start within 50 s.
 *   <li>{@code quiet}: they work for 25 s.
 *   <li>{@code together}: all at once reread a setting of 100 kB twice, list 200 files and lock. Then exactly those that were given the
 *       observer must be there, or return there.
 *   <li>{@code deploy}: all are replaced within 50 s.
 *   <li>{@code death}: the leader is killed, and is started again after 25 s. Errors are allowed for plain HTTP.
 *   <li>{@code restart}: the voters have a rolling restart, with 25 s between them. Errors are allowed for plain HTTP.
 *   <li>{@code alerts}: Prometheus must have fired no alert so far. The day is too short for those that wait five minutes or more.
 *   <li>{@code starve}: for 10 s, signals let each replica run only for a part of the time. Most reads must take over 0.3 s. Errors are
 *       allowed for all.
 *   <li>{@code rush}: three Go programs arrive for each that gets in, until their number has doubled. All must get in afterwards. Errors
 *       are allowed for all.
 *   <li>stop: the programs stop within 17 s.
 * </ul>
 *
 * <p>The day also fails if a program loses a lock or a leadership, or gets a wrong answer. After each step, all programs must know the
 * instances of their services, and each election must have one leader. After an overload, the day waits until no call has failed for 13
 * s.
 *
 * <p>Each step prints its length, the servers' CPU time, the times of the calls, and these figures. It does not fail for a high cost.
 *
 * <ul>
 *   <li>errors: failed calls, lost sessions, and the failures that the Python, Go and Node clients log. {@code errors.log} in the
 *       printed directory has them all.
 *   <li>new connections: all that the network namespace has accepted, also from plain HTTP, between replicas, and for other tests.
 *   <li>connections each: the open connections of a program at the end of the step.
 *   <li>attempts each: attempts for each call. Polls and keep-alives are calls. A keep-alive of Java counts as one attempt, because that
 *       client does not report its retries.
 *   <li>after an overload: the time until the last error. The rush also prints how many programs arrive and get in each second.
 * </ul>
 */
final class OrdinaryDay {
    /** The steps between the start and the stop. An overload may rightly fire alerts, so they are checked before it. */
    static final String STEPS = "quiet,together,deploy,quiet,death,restart,together,alerts,starve,rush";

    private static final int SETTING_BYTES = 100_000;
    private static final Duration STARVATION = Duration.ofSeconds(10);

    /** The clients take an answer for late after this time. */
    private static final long LATE_MS = 300;

    /** Longer than a lease and a timeout, so that every harm of an overload shows. */
    private static final Duration CALM = Duration.ofSeconds(13);

    private static final Duration RUSH = Duration.ofSeconds(20);
    private static final int RUSH_FACTOR = 3;

    private final SoakCell cell;
    private final Fleet fleet;
    private final Prometheus prometheus;
    private final Report report;
    private final Duration pace;
    private final int cpuPercent;
    private int changes;
    private long relievedNanos;

    /**
     * Prepares a day.
     *
     * @param pace the length of the start and of a deployment
     * @param cpuPercent the part of the time in which a starved replica runs
     */
    OrdinaryDay(SoakCell cell, Fleet fleet, Prometheus prometheus, Duration pace, int cpuPercent) throws IOException {
        this.cell = cell;
        this.fleet = fleet;
        this.prometheus = prometheus;
        this.pace = pace;
        this.cpuPercent = cpuPercent;
        report = new Report(cell, fleet);
    }

    /** A third get only the observer, and a ninth only the proxy. The others get the voters in one order if their client balances automatically. */
    static Program.Way wayOf(SoakCell cell, PrintedProxy.Running proxy, Kind kind, int number) {
        boolean hasObserver = cell.members.contains(SoakCell.OBSERVER);
        if (hasObserver && number / 3 % 3 == 0) {
            return new Program.Way(cell.url(SoakCell.OBSERVER), null);
        }
        if (kind != Kind.HTTP && number % 9 == 4) {
            return new Program.Way(proxy.url(), proxy.proxy());
        }
        List<Integer> voters = new ArrayList<>(CellProcesses.ALL);
        Collections.rotate(voters, kind == Kind.HTTP || hasObserver ? number : 0);
        return new Program.Way(cell.urls(voters), null);
    }

    void run(String names) throws Exception {
        List<Report.Step> steps =
                Stream.of(names.split(",", -1)).map(this::named).toList();
        step("canaries", NOBODY, fleet::tryEachKind);
        step("start", NOBODY, () -> spread(pace, fleet.roles, fleet::start));
        for (Report.Step each : steps) {
            each.take();
        }
        stop("stop", fleet.programs());
        report.assertPassed();
    }

    private Report.Step named(String name) {
        return switch (name) {
            case "quiet" -> () -> step(name, NOBODY, () -> letWork(pace.dividedBy(2)));
            case "together" -> () -> step(name, NOBODY, this::workTogether);
            case "deploy" -> () -> step(name, NOBODY, () -> spread(pace, fleet.programs(), this::replace));
            case "death" -> () -> step(name, WITHOUT_RETRIES, this::killLeader);
            case "restart" -> () -> step(name, WITHOUT_RETRIES, this::restartVoters);
            case "alerts" -> this::checkAlerts;
            case "starve" -> this::starve;
            case "rush" -> this::rush;
            default -> throw new IllegalArgumentException("there is no step '" + name + "'. Choose from " + STEPS);
        };
    }

    private void step(String name, Set<Kind> excused, Report.Step step) throws Exception {
        report.step(name, excused, () -> {
            step.take();
            fleet.awaitAgreement();
        });
    }

    private void stop(String name, List<Program> programs) throws Exception {
        step(name, NOBODY, () -> spread(pace.dividedBy(3), programs, fleet::stop));
    }

    private CompletableFuture<?> replace(Program old) {
        return fleet.start(old.role).thenCompose(started -> fleet.stop(old));
    }

    private void workTogether() throws Exception {
        changeSetting();
        changeSetting();
        spread(Duration.ZERO, fleet.programs(), Program::listAndLock);
        fleet.programs().forEach(this::checkReplica);
    }

    private void changeSetting() throws Exception {
        String text = "%9d%n".formatted(++changes).repeat(SETTING_BYTES / 10);
        String digest = Host.digest(text);
        long startNanos = System.nanoTime();
        cell.operator.write(Program.SETTING, text);
        until(
                "all programs have the setting",
                () -> fleet.programs().stream()
                        .allMatch(each -> each.sees(Program.SETTING).contains(digest)));
        fleet.tally.ended("all reread", startNanos);
    }

    /** A client may have left the observer after a late answer, but must come back. No other program may be there. */
    private void checkReplica(Program program) {
        if (program.role.way().urls().equals(cell.url(SoakCell.OBSERVER))) {
            until(program.id + " is at the observer", () -> program.replica() == SoakCell.OBSERVER);
        } else {
            assertNotEquals(SoakCell.OBSERVER, program.replica(), program.id + " has gone to the observer");
        }
    }

    private void killLeader() throws Exception {
        int leader = cell.leader();
        report.noteCpuTime();
        cell.processes.kill(leader);
        letWork(pace.dividedBy(2));
        bringBack(leader);
    }

    /** The manual's rolling restart. */
    private void restartVoters() throws Exception {
        int leader = cell.leader();
        for (int id : CellProcesses.ALL.stream()
                .sorted(Comparator.comparing(each -> each == leader))
                .toList()) {
            until("replica " + id + " may stop", cell.probe(id)::mayStop);
            report.noteCpuTime();
            cell.processes.signal(id, "TERM");
            cell.processes.awaitExit(id);
            bringBack(id);
        }
    }

    private void bringBack(int id) throws Exception {
        cell.processes.start(id);
        cell.awaitReady();
        letWork(pace.dividedBy(2));
    }

    private void checkAlerts() throws Exception {
        JsonArray fired = prometheus.firedAlerts();
        report.check(fired.isEmpty(), "alerts have fired: " + fired);
    }

    private void starve() throws Exception {
        Tally.Sheet sheet = report.step("starve", EVERYBODY, () -> {
            Starvation starvation = new Starvation(cell, cpuPercent);
            try (starvation) {
                letWork(STARVATION);
            }
            relievedNanos = System.nanoTime();
        });
        report.check(
                sheet.percentileMs("read", 50) > LATE_MS, "starve: most reads were not late; lower day.cpuPercent");
        step("after starve", EVERYBODY, this::awaitCalm);
    }

    private void rush() throws Exception {
        List<CompletableFuture<?>> starts = new ArrayList<>();
        report.step("rush", EVERYBODY, () -> {
            arrive(starts);
            relievedNanos = System.nanoTime();
        });
        step("after rush", EVERYBODY, () -> {
            starts.forEach(each -> result(each));
            Report.print("  all are in %.1f s after the overload", (System.nanoTime() - relievedNanos) / 1e9);
            awaitCalm();
        });
        stop(
                "the newcomers stop",
                fleet.programs().stream().skip(fleet.roles.size()).toList());
    }

    /**
     * Three programs arrive for each that gets in, so the rush fits itself to the machine. It ends when Go's programs have doubled, and
     * after {@link #RUSH} at the latest.
     */
    private void arrive(List<CompletableFuture<?>> starts) throws InterruptedException {
        // The other hosts would run out of CPU time before the replicas do.
        List<Program.Role> roles =
                fleet.roles.stream().filter(each -> each.kind() == Kind.GO).toList();
        int most = roles.size();
        long startNanos = System.nanoTime();
        long nanos = 0;
        long admitted = 0;
        while (starts.size() < most) {
            letWork(Duration.ofMillis(50));
            nanos = System.nanoTime() - startNanos;
            admitted = starts.stream().filter(CompletableFuture::isDone).count();
            long due = Math.max(RUSH_FACTOR * admitted, most * nanos / RUSH.toNanos());
            while (starts.size() < Math.min(most, due)) {
                starts.add(fleet.start(roles.get(starts.size())));
            }
        }
        Report.print(
                "  in a second, %.1f programs arrive and %.1f get in",
                starts.size() * 1e9 / nanos, admitted * 1e9 / nanos);
    }

    private void awaitCalm() {
        until(
                "no call fails any more",
                () -> System.nanoTime() - fleet.tally.calmSince(relievedNanos) > CALM.toNanos());
        Report.print(
                "  no call fails later than %.1f s after the overload",
                (fleet.tally.calmSince(relievedNanos) - relievedNanos) / 1e9);
    }
}
