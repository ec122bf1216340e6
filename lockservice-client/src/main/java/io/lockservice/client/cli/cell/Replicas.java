package io.lockservice.client.cli.cell;

import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.text.HostPort;
import java.util.List;
import java.util.Objects;

/** Prints the replicas of a cell as a table. */
final class Replicas {
    private Replicas() {}

    static void print(Console console, List<CellApi.Replica> replicas) {
        Table table = new Table(console, "ID", "ROLE", "ADDRESS", "ANSWERS", "BEHIND", "VERSION");
        for (CellApi.Replica each : replicas) {
            table.row(
                    Integer.toString(each.id()),
                    each.role(),
                    HostPort.of(each.host(), each.http()),
                    each.reachable() == null ? "unknown" : each.reachable() ? "yes" : "no",
                    Objects.toString(each.lagSlots(), ""),
                    Objects.toString(each.version(), ""));
        }
        table.print();
    }
}
