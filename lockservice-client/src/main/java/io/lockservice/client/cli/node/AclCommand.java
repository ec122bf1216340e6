package io.lockservice.client.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.PercentText;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.acl.CellGuards;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl acl}: the parent of the commands about ACLs. */
@Command(name = "acl", description = "Decides and shows who may do what.")
public final class AclCommand {
    /** Creates the command without its subcommands, which {@code Lockctl} adds. */
    public AclCommand() {}

    /** {@code lockctl acl test}: shows what a principal may do with a node. */
    @Command(
            name = "test",
            description =
                    "Shows what a principal may do with a node, and which ACL decides it. No ACL applies to operators.")
    public static final class Test extends CellCommand {
        @Parameters(index = "0", paramLabel = "PRINCIPAL", description = "a name as in ACL files")
        private String principal = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "a file or directory, which need not exist yet")
        private String name = "";

        @Option(names = "--acl", paramLabel = "ACL", description = "an ACL to try before a node names it")
        private String acl = "";

        public Test(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            String path = Paths.query(
                    Paths.acl(named(name)), "principal=" + PercentText.encode(principal), Paths.parameter("acl", acl));
            JsonNode rights = shell().ask(client, Operation.get(path)).json();
            CellGuards guards = CellGuards.of(shell(), client);
            shell().print(rights, () -> {
                Table table = new Table(console(), "RIGHT", "GRANTED", "BY");
                for (String right : List.of("read", "write", "change")) {
                    JsonNode found = rights.path(right);
                    table.row(
                            right,
                            found.path("granted").asBoolean() ? "yes" : "no",
                            found.path("acl").isNull()
                                    ? withoutAcl(rights, guards.withoutAcl(right, named(name)))
                                    : "ACL " + found.path("acl").asText());
                }
                table.print();
            });
            return ExitStatus.DONE;
        }

        private static String withoutAcl(JsonNode rights, String who) {
            // The cell names no ACLs to a caller who may not know whether the node exists.
            if (rights.path("read").path("acl").isNull()
                    && !rights.path("read").path("granted").asBoolean()) {
                return "ACLs that you may not see";
            }
            return who.equals(CellGuards.EVERYBODY) ? "everybody has it" : "only " + who + " have it";
        }
    }
}
