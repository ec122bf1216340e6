package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.text.HostPort;

/** Prints the replicas of a cell as a table. */
final class Replicas {
    private Replicas() {}

    static void print(Console console, JsonNode replicas) {
        Table table = new Table(console, "ID", "ROLE", "ADDRESS", "ANSWERS", "BEHIND", "VERSION");
        for (JsonNode each : replicas) {
            table.row(
                    each.path("id").asText(),
                    each.path("role").asText(),
                    HostPort.of(each.path("host").asText(), each.path("http").asInt()),
                    each.path("reachable").isNull()
                            ? "unknown"
                            : each.path("reachable").asBoolean() ? "yes" : "no",
                    known(each.path("lagSlots")),
                    known(each.path("version")));
        }
        table.print();
    }

    private static String known(JsonNode number) {
        return number.isNumber() ? number.asText() : "";
    }
}
