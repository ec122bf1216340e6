package io.lockservice.client.soak;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static io.lockservice.process.Waiting.untilAsserted;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.certs.Subject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Starts and stops the programs that use a cell. They work by themselves, and report to the tally. */
final class Fleet implements AutoCloseable {
    private static final List<String> TEAMS =
            IntStream.range(0, 10).mapToObj(each -> "team-" + each).toList();

    /** So many programs share a service, an election and a lock. */
    private static final int GROUP = 20;

    /** Each host gets an equal share of the CPU time. With more programs it would starve before the replicas do. */
    private static final int IN_A_HOST = 100;

    final Tally tally;

    /** One for each program of the full fleet, with the kinds mixed. */
    final List<Program.Role> roles;

    private final SoakCell cell;
    private final Random random = new Random(1);
    private final Map<Kind, List<Host>> hosts = new EnumMap<>(Kind.class);
    private final List<Program> running = new CopyOnWriteArrayList<>();
    private int started;

    /** {@code ways} gives the way of each program, from its kind and its place in the fleet. */
    Fleet(SoakCell cell, ToIntFunction<Kind> sizes, BiFunction<Kind, Integer, Program.Way> ways)
            throws IOException, InterruptedException {
        this.cell = cell;
        tally = new Tally(cell.directory.resolve("errors.log"));
        cell.certificates.renew(TEAMS.stream().map(Subject::client).toList());
        List<Kind> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            kinds.addAll(Collections.nCopies(sizes.applyAsInt(kind), kind));
            for (int left = sizes.applyAsInt(kind); left > 0; left -= IN_A_HOST) {
                hosts.computeIfAbsent(kind, first -> new ArrayList<>()).add(new Host(kind, cell.directory, tally));
            }
        }
        Collections.shuffle(kinds, random);
        int services = Math.max(2, kinds.size() / GROUP);
        roles = IntStream.range(0, kinds.size())
                .mapToObj(number -> new Program.Role(
                        kinds.get(number),
                        TEAMS.get(number % TEAMS.size()),
                        ways.apply(kinds.get(number), number),
                        "web-" + number % services,
                        "web-" + (number + 1) % services))
                .toList();
        cell.operator.write(Program.SETTING, "");
        for (int job = 0; job < Program.JOBS; job++) {
            cell.operator.write(Program.DIRECTORY + "/" + job, Program.JOB);
        }
    }

    Map<Kind, List<Host>> hosts() {
        return Collections.unmodifiableMap(hosts);
    }

    /** The programs that run or start, the oldest first. */
    List<Program> programs() {
        return List.copyOf(running);
    }

    CompletableFuture<?> start(Program.Role role) {
        List<Host> ofKind = Objects.requireNonNull(hosts.get(role.kind()));
        Host host = ofKind.get(started % ofKind.size());
        String via = role.way().proxy() == null ? "" : "-" + role.way().proxy();
        Program program = new Program(role.kind() + via + "-" + started++, role, host, tally);
        running.add(program);
        return program.start(cell, random);
    }

    /** Any thread may call this. */
    CompletableFuture<?> stop(Program program) {
        return program.stop(cell).thenRun(() -> running.remove(program));
    }

    /** One program of each kind starts and stops. A host that still loads its code would fail for its own lack of CPU time. */
    void tryEachKind() {
        Set<Kind> tried = EnumSet.noneOf(Kind.class);
        for (Program.Role role : roles) {
            if (tried.add(role.kind())) {
                result(start(role));
            }
        }
        programs().forEach(each -> result(stop(each)));
    }

    /** Begins the actions at even distances, however long they take, and waits for all. */
    static <T> void spread(Duration length, List<T> all, Function<T, CompletableFuture<?>> action)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        List<CompletableFuture<?>> begun = new ArrayList<>();
        for (T each : all) {
            TimeUnit.NANOSECONDS.sleep(startNanos + length.toNanos() * begun.size() / all.size() - System.nanoTime());
            begun.add(action.apply(each));
        }
        begun.forEach(each -> result(each));
    }

    static void letWork(Duration length) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(length.toNanos());
    }

    /** Waits until all programs know the instances of their two services, and each election has one leader. */
    void awaitAgreement() {
        for (Program program : running) {
            for (String service : List.of(program.role.service(), program.role.used())) {
                untilAsserted(() ->
                        assertEquals(instancesOf(service), program.sees(service), program.id + " follows " + service));
            }
        }
        running.stream()
                .filter(Program::campaigns)
                .collect(groupingBy(each -> each.role.service()))
                .forEach((service, candidates) -> until(
                        service + " has one leader",
                        () -> candidates.stream().filter(Program::leads).count() == 1));
    }

    private Set<String> instancesOf(String service) {
        return running.stream()
                .filter(each -> each.offers(service))
                .map(each -> each.id)
                .collect(toSet());
    }

    @Override
    public void close() {
        running.forEach(Program::abandon);
        hosts.values().stream().flatMap(List::stream).forEach(Host::close);
        tally.close();
    }
}
