package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.process.CellProcesses;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What a fleet and its operator do on an ordinary day. */
final class OrdinaryDay {
    private static final int PROGRAMS = 1_000;
    private static final int SETTING_BYTES = 100_000;
    private static final int CHILDREN = 200;
    private static final int LOCKS = 100;

    /** The number of programs that a deployment replaces at a time. */
    private static final int WAVE = 100;

    private static final Duration PACE = Duration.ofMillis(100);

    private final SoakCell cell;
    private final Fleet fleet;
    private final List<Program> programs = new ArrayList<>();
    private final Set<Long> tokens = new HashSet<>();
    private int changes;

    OrdinaryDay(SoakCell cell, Fleet fleet) {
        this.cell = cell;
        this.fleet = fleet;
    }

    /** The day has three busy times, with {@code quiet} between them. */
    void run(Duration quiet) throws Exception {
        cell.operator.write(Program.SETTING, "");
        for (int i = 0; i < CHILDREN; i++) {
            cell.operator.write(Program.DIRECTORY + "/job~" + i, "waiting");
        }
        programs.addAll(start(0, PROGRAMS, "old-"));
        workTogether();
        workQuietly(quiet);
        deploy();
        workQuietly(quiet);
        workTogether();
        restartReplicas(quiet.dividedBy(10));
        workTogether();
        fleet.step("stop", programs, Program::stop);
    }

    private List<Program> start(int from, int count, String prefix) {
        List<Program> fresh = IntStream.range(from, from + count)
                .mapToObj(each -> fleet.create(each, prefix + each))
                .toList();
        fleet.step("connect", fresh, Program::connect);
        fleet.step("start", fresh, Program::start);
        fleet.step("register", instancesAmong(fresh), Program::register);
        fleet.step("follow", fresh, Program::follow);
        return fresh;
    }

    private static List<Program> instancesAmong(List<Program> some) {
        return IntStream.range(0, some.size() / 2)
                .mapToObj(each -> some.get(2 * each))
                .toList();
    }

    private void workTogether() throws InterruptedException {
        Set<String> ids = instancesAmong(programs).stream().map(Program::id).collect(Collectors.toSet());
        until("all programs know the service", () -> {
            fleet.assertNoErrors("the comparison of the instances");
            return programs.stream().allMatch(each -> each.instances().equals(ids));
        });
        changeSetting();
        changeSetting();
        listAndLock("", programs);
        checkReplicas();
    }

    /** A Java client may have left the observer after a late answer, but must come back. No other program may be there. */
    private void checkReplicas() {
        for (int number = 0; number < PROGRAMS; number++) {
            Program program = programs.get(number);
            List<Integer> given = fleet.replicasOf(number);
            if (!given.contains(fleet.replicaOf(program))) {
                assertEquals(List.of(SoakCell.OBSERVER), given, program.id() + " has gone to the observer");
                System.out.println(program.id() + " has left the observer");
                until(program.id() + " is back", () -> fleet.replicaOf(program) == SoakCell.OBSERVER);
            }
        }
    }

    /** One program after the other lists and locks. */
    private void workQuietly(Duration length) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (int turn = 0; System.nanoTime() - startNanos < length.toNanos(); turn++) {
            listAndLock("quiet ", List.of(programs.get(turn % PROGRAMS)));
            TimeUnit.NANOSECONDS.sleep(startNanos + turn * PACE.toNanos() - System.nanoTime());
        }
    }

    private void listAndLock(String prefix, List<Program> some) {
        fleet.step(prefix + "list", some, each -> each.list().expecting(count -> count == CHILDREN));
        fleet.step(
                prefix + "lock",
                some,
                each -> each.lock("/ls/local/app/shared-" + programs.indexOf(each) % LOCKS)
                        .expecting(tokens::add));
    }

    private void changeSetting() throws InterruptedException {
        System.out.println("change " + ++changes + " of the setting");
        String text = "%9d%n".formatted(changes).repeat(SETTING_BYTES / 10);
        long revision = status().getLong("revision");
        Map<Program, Future<?>> waits = fleet.begin(programs, each -> each.reread(revision, text));
        var written = cell.operator.async().write(Program.SETTING, text);
        fleet.step("reread", programs, each -> Objects.requireNonNull(waits.get(each)));
        written.join();
    }

    private void deploy() {
        System.out.println("the programs are deployed anew");
        for (int from = 0; from < PROGRAMS; from += WAVE) {
            List<Program> wave = programs.subList(from, from + WAVE);
            List<Program> fresh = start(from, WAVE, "new-");
            fleet.step("stop", wave, Program::stop);
            wave.clear();
            wave.addAll(fresh);
        }
    }

    /** The manual's rolling restart. A lock that is lost here shows when its program stops. */
    private void restartReplicas(Duration pause) throws Exception {
        fleet.assertNoErrors("the rolling restart");
        int leader = status().getInteger("leader");
        for (int id : CellProcesses.ALL.stream()
                .sorted(Comparator.comparing(each -> each == leader))
                .toList()) {
            until("replica " + id + " may stop", cell.probe(id)::mayStop);
            System.out.println("replica " + id + " restarts");
            cell.processes.signal(id, "TERM");
            cell.processes.awaitExit(id);
            cell.processes.start(id);
            cell.awaitReady();
            fleet.excuseErrors();
            workQuietly(pause);
        }
        fleet.step("connect", programs, Program::connect);
    }

    private JsonObject status() throws InterruptedException {
        return new JsonObject(cell.operator.request("GET", "/v1/cell", ""));
    }
}
