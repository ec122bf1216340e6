package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;

/** {@code lockctl whoami}: shows the user's principal. */
@Command(name = "whoami", description = "Shows your principal, which ACLs list, and whether you are an operator.")
public final class WhoamiCommand extends CellCommand {
    public WhoamiCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        JsonNode caller = shell().ask(client, Operation.get(Paths.WHOAMI)).json();
        shell().print(caller, () -> {
            String proof = caller.path("proof").asText();
            String left = caller.path("remainingMs").isNumber()
                    ? ", valid for " + Durations.text(caller.path("remainingMs").asLong())
                    : "";
            console()
                    .line(Console.plain(caller.path("principal").asText())
                            + (caller.path("operator").asBoolean() ? ", operator" : "")
                            + (proof.equals("none") ? "" : " (" + proof + left + ")"));
        });
        return ExitStatus.DONE;
    }
}
