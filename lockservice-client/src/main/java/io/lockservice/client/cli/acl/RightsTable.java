package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Table;

/** Prints nodes or rules with their three ACLs. */
final class RightsTable {
    private final CellGuards guards;
    private final Table table;

    /** {@code title} is that of the column with the names. */
    RightsTable(Console console, CellGuards guards, String title) {
        this.guards = guards;
        this.table = new Table(console, title, "READ", "WRITE", "CHANGE");
    }

    void row(String name, JsonNode acls) {
        table.row(
                name,
                who(RightsOptions.READ, name, acls),
                who(RightsOptions.WRITE, name, acls),
                who(RightsOptions.CHANGE, name, acls));
    }

    /** Parentheses tell these words from an ACL of the same name. */
    private String who(String right, String name, JsonNode acls) {
        return acls.path(right).isTextual() ? acls.path(right).asText() : "(" + guards.withoutAcl(right, name) + ")";
    }

    void print() {
        table.print();
    }
}
