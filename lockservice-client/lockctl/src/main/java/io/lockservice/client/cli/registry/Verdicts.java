package io.lockservice.client.cli.registry;

import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows people why an instance has its status. */
final class Verdicts {
    private Verdicts() {}

    /** The verdict of one source. Its status is empty if there is none. */
    private record Row(String source, String status, String since, String by, String reason) {
        static Row none(String source) {
            return new Row(source, "", "", "", "");
        }
    }

    static ServiceApi.@Nullable Drain drain(ServiceApi.Instance instance) {
        return instance.verdicts() == null ? null : instance.verdicts().drain();
    }

    /** The status, and for a drain who made it. */
    static String status(ServiceApi.Instance instance) {
        ServiceApi.Drain drain = drain(instance);
        String by = drain == null || drain.operator() ? "operator" : drain.by().isEmpty() ? "team" : drain.by();
        return instance.status() + (instance.drained() ? " (" + by + ")" : "");
    }

    /** The verdicts that the status and its reason hide, in one line. */
    static String others(ServiceApi.Instance instance) {
        return rows(drain(instance), instance.verdicts()).stream()
                .filter(row -> !row.status.isEmpty())
                .filter(row -> !row.status.equals(instance.status()) || !row.reason.equals(instance.reason()))
                .map(row -> row.source + " " + row.status + (row.reason.isEmpty() ? "" : ": " + row.reason))
                .collect(Collectors.joining("; "));
    }

    private static List<Row> rows(ServiceApi.@Nullable Drain drain, ServiceApi.@Nullable Verdicts verdicts) {
        ServiceApi.Verdict program = verdicts == null ? null : verdicts.program();
        ServiceApi.CheckVerdict check = verdicts == null ? null : verdicts.check();
        return List.of(
                drain == null ? Row.none("drain") : row(drain),
                program == null
                        ? Row.none("program")
                        : new Row(
                                "program",
                                program.status(),
                                program.since(),
                                "",
                                program.reason().strip()),
                check == null ? Row.none("check") : row(check));
    }

    private static Row row(ServiceApi.Drain drain) {
        String by = drain.by() + (drain.operator() ? " (operator)" : "");
        return new Row(
                "drain",
                drain.status(),
                drain.since(),
                by.strip(),
                drain.reason().strip());
    }

    private static Row row(ServiceApi.CheckVerdict check) {
        String skipped = check.skipped().isEmpty() ? "" : " (not checked now: " + check.skipped() + ")";
        return new Row("check", check.status(), check.since(), "", (check.reason() + skipped).strip());
    }

    static String headline(InstanceName name, ServiceApi.Instance instance) {
        return (name + "  " + ServiceFormats.hostAndPort(instance) + "  " + status(instance) + "  " + instance.reason())
                .stripTrailing();
    }

    /** Prints the reply for one instance. */
    static void print(Console console, InstanceName name, ServiceApi.Report report) {
        ServiceApi.Instance instance = report.instance();
        console.line(instance == null ? name + " is not registered" : headline(name, instance));
        Table verdicts = new Table(console, "VERDICT", "STATUS", "SINCE", "BY", "REASON");
        for (Row row : rows(report.drain(), instance == null ? null : instance.verdicts())) {
            verdicts.row(row.source, row.status.isEmpty() ? "-" : row.status, row.since, row.by, row.reason);
        }
        console.line("");
        verdicts.print();
        Table changes = new Table(console, "CHANGED", "SOURCE", "STATUS", "REASON");
        for (ServiceApi.Change each : report.changes()) {
            changes.row(each.time(), each.source(), Objects.toString(each.status(), "gone"), each.reason());
        }
        console.line("");
        changes.print();
    }
}
