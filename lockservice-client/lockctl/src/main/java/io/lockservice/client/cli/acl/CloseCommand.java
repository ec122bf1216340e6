package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.AclApi;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl acl strict}: gives a cell that an earlier version has created the safe defaults of a new one. */
@Command(
        name = "strict",
        description = {
            "Enables strict ACLs in a cell that an earlier version created.",
            "  lockctl acl strict",
            "With strict ACLs and no ACL on a node, only operators can write ACL files, and only operators and"
                    + " the node's creator can set its ACLs. This command finishes the upgrade, so no member can be"
                    + " downgraded afterwards. Read the output of `lockctl acl check` first."
        })
public final class CloseCommand extends CellCommand {
    @Mixin
    private final ReasonOption reason = new ReasonOption();

    public CloseCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        // A cell with strict ACLs may be in a later upgrade, which this command must not finish.
        boolean wasStrict = CellGuards.of(shell(), client).hasStrictAcls();
        if (wasStrict) {
            say("strict ACLs are on already; nothing was changed");
        } else {
            shell().call(client, reason.on(CellApi.finishUpgrade()));
            say("the upgrade is finished; no member can go back to an earlier version");
            shell().call(client, reason.on(AclApi.turnOnStrictAcls()));
            say("strict ACLs are on: without an ACL, only operators write ACL files, and only they and a"
                    + " node's creator set its ACLs");
            say("`lockctl acl check` shows who may still do what");
        }
        if (shell().json()) {
            console()
                    .json(JsonNodeFactory.instance
                            .objectNode()
                            .put("strictAcls", true)
                            .put("changed", !wasStrict));
        }
        return ExitStatus.DONE;
    }

    private void say(String line) {
        if (!shell().json()) {
            console().line(line);
        }
    }
}
