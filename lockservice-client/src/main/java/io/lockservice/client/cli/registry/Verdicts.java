package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;
import java.util.List;
import java.util.stream.Collectors;

/** Shows people why an instance has its status. An older cell sends no verdicts. */
final class Verdicts {
    private static final List<String> SOURCES = List.of("drain", "program", "check");

    private Verdicts() {}

    /** The status, and for a drain who made it. */
    static String status(JsonNode instance) {
        JsonNode drain = instance.path("verdicts").path("drain");
        String by = drain.path("operator").asBoolean(true)
                ? "operator"
                : drain.path("by").asText("team");
        return ServiceFormats.status(instance) + (instance.path("drained").asBoolean() ? " (" + by + ")" : "");
    }

    /** The verdicts that the status and its reason hide, in one line. */
    static String others(JsonNode instance) {
        return SOURCES.stream()
                .filter(source -> differs(instance.path("verdicts").path(source), instance))
                .map(source -> {
                    JsonNode verdict = instance.path("verdicts").path(source);
                    String reason = reason(verdict);
                    return source + " " + verdict.path("status").asText() + (reason.isEmpty() ? "" : ": " + reason);
                })
                .collect(Collectors.joining("; "));
    }

    private static boolean differs(JsonNode verdict, JsonNode instance) {
        return verdict.isObject()
                && !(verdict.path("status").asText().equals(ServiceFormats.status(instance))
                        && reason(verdict).equals(instance.path("reason").asText("")));
    }

    private static String reason(JsonNode verdict) {
        String skipped = verdict.hasNonNull("skipped")
                ? " (not checked now: " + verdict.path("skipped").asText() + ")"
                : "";
        return (verdict.path("reason").asText("") + skipped).strip();
    }

    /** Prints the reply for one instance. */
    static void print(Console console, InstanceName name, JsonNode reply) {
        JsonNode instance = reply.path("instance");
        console.line(
                instance.isObject()
                        ? (name + "  " + ServiceFormats.hostAndPort(instance) + "  " + status(instance) + "  "
                                        + instance.path("reason").asText(""))
                                .stripTrailing()
                        : name + " is not registered");
        if (!reply.has("changes")) {
            console.note("this replica is too old to show verdicts and changes; upgrade the cell");
            return;
        }
        Table verdicts = new Table(console, "VERDICT", "STATUS", "SINCE", "BY", "REASON");
        for (String source : SOURCES) {
            JsonNode verdict = source.equals("drain")
                    ? reply.path(source)
                    : instance.path("verdicts").path(source);
            verdicts.row(
                    source,
                    verdict.path("status").asText("-"),
                    verdict.path("since").asText(""),
                    (verdict.path("by").asText("") + (verdict.path("operator").asBoolean() ? " (operator)" : ""))
                            .strip(),
                    reason(verdict));
        }
        console.line("");
        verdicts.print();
        Table changes = new Table(console, "CHANGED", "SOURCE", "STATUS", "REASON");
        for (JsonNode each : reply.path("changes")) {
            changes.row(
                    each.path("time").asText(""),
                    each.path("source").asText(),
                    each.path("status").asText("gone"),
                    each.path("reason").asText(""));
        }
        console.line("");
        changes.print();
    }
}
