package io.lockservice.client.cli.acl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl acl close}: gives a cell that an earlier version has founded the safe defaults of a new one. */
@Command(
        name = "close",
        description = "Closes a cell that an earlier version has founded: without an ACL, only operators then write the"
                + " files of ACLs, and only they and a node's creator set its ACLs. This finishes the upgrade, so no"
                + " member can go back. Read `lockctl acl check` first.")
public final class CloseCommand extends CellCommand {
    @Mixin
    private final ReasonOption reason = new ReasonOption();

    /** Creates the command. */
    public CloseCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        // A closed cell may be in a later upgrade, whose way back this command must not end.
        boolean wasClosed = CellGuards.of(shell(), client).needed("be closed").isClosed();
        if (wasClosed) {
            say("the cell is closed already; nothing was changed");
        } else {
            shell().ask(client, reason.on(Operation.post(Paths.CELL_FINISH_UPGRADE)));
            say("the upgrade is finished; no member can go back to an earlier version");
            shell().ask(client, reason.on(Operation.post(Paths.ACL_CLOSE)));
            say("the cell is closed: without an ACL, only operators write the files of ACLs, and only they and a"
                    + " node's creator set its ACLs");
            say("`lockctl acl check` shows what is still open");
        }
        if (shell().json()) {
            console()
                    .json(JsonNodeFactory.instance
                            .objectNode()
                            .put("closed", true)
                            .put("changed", !wasClosed));
        }
        return ExitStatus.DONE;
    }

    private void say(String line) {
        if (!shell().json()) {
            console().line(line);
        }
    }
}
