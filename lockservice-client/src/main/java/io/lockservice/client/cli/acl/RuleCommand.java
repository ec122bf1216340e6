package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.json.JsonObject;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl acl rule}: binds ACLs to names. */
@Command(
        name = "rule",
        description = "Gives ACLs to all nodes at and below these names, now and whenever one is created."
                + " A more specific rule wins. `lockctl acl check` lists the rules.")
public final class RuleCommand extends CellCommand {
    @Parameters(
            index = "0..*",
            arity = "1..*",
            paramLabel = "NAME",
            description =
                    "a node, which is created as a directory if it is missing; with * at its end, all names in a directory with that prefix")
    private List<String> names = List.of();

    @Mixin
    private final RightsOptions rights = new RightsOptions();

    @Option(names = "--remove", description = "removes the rules; the nodes keep their ACLs")
    private boolean remove;

    @Mixin
    private final ReasonOption reason = new ReasonOption();

    public RuleCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        List<String> rules = names.stream().map(name -> named(name)).toList();
        JsonObject acls = rights.named();
        check(acls);
        CellGuards guards = CellGuards.of(shell(), client).strictAclsNeeded("have rules");
        RightsTable table = new RightsTable(console(), guards, "RULE");
        for (String name : rules) {
            if (remove) {
                remove(client, name);
            } else {
                JsonNode rule = shell().ask(
                                client,
                                reason.on(Operation.put(Paths.aclRule(name)).json(acls)))
                        .json();
                shell().print(rule, () -> table.row(rule.path("name").asText(), rule));
            }
        }
        if (!remove && !shell().json()) {
            table.print();
        }
        rights.warnOfMissingFiles(shell(), client);
        return ExitStatus.DONE;
    }

    private void check(JsonObject acls) {
        if (remove && !acls.isEmpty()) {
            throw CommandFailure.usage("--remove takes no ACLs");
        }
        for (String right : List.of(RightsOptions.READ, RightsOptions.WRITE)) {
            if (!remove && !acls.containsKey(right)) {
                throw CommandFailure.usage("say who may " + right + ", with --" + right + " ACL or --all ACL."
                        + " To allow everybody, add --no-acl " + right);
            }
        }
    }

    private void remove(LockServiceClient client, String name) throws InterruptedException {
        shell().ask(client, reason.on(Operation.delete(Paths.aclRule(name))));
        shell().print(
                        JsonNodeFactory.instance.objectNode().put("removed", name),
                        () -> console().line("the rule " + name + " is removed; its nodes keep their ACLs"));
    }
}
