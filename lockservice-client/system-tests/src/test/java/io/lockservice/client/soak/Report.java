package io.lockservice.client.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.junit.Terminal;
import io.lockservice.process.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures the steps of a day, prints their figures, and collects what fails the day. Each step begins where the last has ended. */
final class Report {
    private static final String ROW = "  %-7s %8s %7s %11s %17s %8s %14s";
    private static final int SHOWN_TEXTS = 5;

    private final SoakCell cell;
    private final Fleet fleet;
    private final List<String> failures = new ArrayList<>();
    private final Map<Kind, Host.Count> counts = new EnumMap<>(Kind.class);
    private final Map<Long, Long> cpuMsByPid = new HashMap<>();
    private Totals before;

    interface Step {
        void take() throws Exception;
    }

    private record Totals(long nanos, long cpuMs, long connections) {}

    Report(SoakCell cell, Fleet fleet) throws IOException {
        this.cell = cell;
        this.fleet = fleet;
        fleet.hosts().forEach((kind, hosts) -> counts.put(kind, Host.count(hosts)));
        before = totals();
    }

    /** Takes a step, in which only the {@code excused} programs may get errors. The day goes on unless the step itself throws. */
    Tally.Sheet step(String name, Set<Kind> excused, Step step) throws Exception {
        print("%s", name);
        Tally.Sheet sheet;
        try {
            step.take();
        } finally {
            sheet = fleet.tally.take();
            printFigures(sheet);
        }
        check(sheet.errors().stream().allMatch(each -> excused.contains(each.kind())), name + ": programs got errors");
        check(sheet.losses().isEmpty(), name + ": programs lost locks");
        check(sheet.faults().isEmpty(), name + ": programs got wrong answers or none");
        return sheet;
    }

    void check(boolean isMet, String failure) {
        if (!isMet) {
            failures.add(failure);
        }
    }

    void assertPassed() {
        assertEquals(List.of(), failures, "the failures of the day");
    }

    /** Call this before a replica ends, because its CPU time goes with it. */
    void noteCpuTime() {
        for (int id : cell.members) {
            Process replica = cell.processes.process(id);
            replica.info().totalCpuDuration().ifPresent(time -> cpuMsByPid.put(replica.pid(), time.toMillis()));
        }
    }

    private Totals totals() throws IOException {
        noteCpuTime();
        List<List<String>> tcp = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" ", -1)))
                .toList();
        return new Totals(
                System.nanoTime(),
                cpuMsByPid.values().stream().mapToLong(Long::longValue).sum(),
                Long.parseLong(tcp.get(1).get(tcp.get(0).indexOf("PassiveOpens"))));
    }

    private void printFigures(Tally.Sheet sheet) throws IOException, InterruptedException {
        Totals now = totals();
        long opened = now.connections() - before.connections();
        print(
                "  %.1f s; the servers' CPU time %.1f s; %d new connections, %s for a program",
                (now.nanos() - before.nanos()) / 1e9,
                (now.cpuMs() - before.cpuMs()) / 1e3,
                opened,
                ratio(opened, fleet.roles.size()));
        before = now;
        print(
                "  median / 99th percentile in ms: %s",
                sheet.ms().keySet().stream()
                        .map(call -> call + " " + sheet.percentileMs(call, 50) + " / " + sheet.percentileMs(call, 99))
                        .collect(Collectors.joining(", ")));
        print(ROW, "client", "programs", "errors", "lost locks", "connections each", "calls", "attempts each");
        String sockets = Programs.run(
                        List.of(Programs.require("ss", "iproute2").toString(), "-Htnp", "state", "established"))
                .output();
        fleet.hosts().forEach((kind, hosts) -> printRow(kind, hosts, sheet, sockets));
        List.of(sheet.errors(), sheet.losses(), sheet.faults()).forEach(Report::printCommonest);
    }

    private void printRow(Kind kind, List<Host> hosts, Tally.Sheet sheet, String sockets) {
        Host.Count count = Host.count(hosts);
        Host.Count earlier = Objects.requireNonNull(counts.put(kind, count));
        long calls = count.calls() - earlier.calls();
        long programs = fleet.programs().stream()
                .filter(each -> each.role.kind() == kind)
                .count();
        long open = sockets.lines()
                .filter(line -> hosts.stream().anyMatch(each -> line.contains("pid=" + each.pid() + ",")))
                .count();
        print(
                ROW,
                kind,
                programs,
                sheet.errors().stream().filter(each -> each.kind() == kind).count(),
                sheet.losses().stream().filter(each -> each.kind() == kind).count(),
                ratio(open, programs),
                calls == 0 ? "-" : calls,
                ratio(count.attempts() - earlier.attempts(), calls));
    }

    /** Texts are alike if they differ only in numbers and ids. */
    private static void printCommonest(List<Tally.Entry> entries) {
        entries.stream()
                .map(each -> each.kind() + ": " + each.text())
                .collect(Collectors.groupingBy(text -> text.replaceAll("[\\w-]*\\d[\\w-]*", "")))
                .values()
                .stream()
                .sorted(Comparator.comparingInt(alike -> -alike.size()))
                .limit(SHOWN_TEXTS)
                .forEach(alike -> print("  %d like %s", alike.size(), alike.get(0)));
    }

    private static String ratio(long amount, long count) {
        return count == 0 ? "-" : String.format(Locale.ROOT, "%.2f", (double) amount / count);
    }

    @SuppressWarnings("AnnotateFormatMethod") // The tests do not depend on Error Prone's annotations.
    static void print(String format, Object... values) {
        Terminal.println(String.format(Locale.ROOT, format, values));
    }
}
