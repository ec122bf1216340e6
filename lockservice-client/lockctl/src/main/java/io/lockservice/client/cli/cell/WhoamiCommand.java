package io.lockservice.client.cli.cell;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import picocli.CommandLine.Command;

/** {@code lockctl whoami}: shows the user's principal. */
@Command(
        name = "whoami",
        description = {
            "Shows your principal, which is your name in ACLs, and whether you are an operator.",
            "  lockctl whoami"
        })
public final class WhoamiCommand extends CellCommand {
    public WhoamiCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        shell().show(client, CellApi.whoAmI(false), caller -> {
            String left = caller.remainingMs() == null ? "" : ", valid for " + Durations.text(caller.remainingMs());
            String proof = caller.proof().equals("none") ? "" : " (" + caller.proof() + left + ")";
            console().line(Console.plain(caller.principal()) + (caller.operator() ? ", operator" : "") + proof);
        });
        return ExitStatus.DONE;
    }
}
