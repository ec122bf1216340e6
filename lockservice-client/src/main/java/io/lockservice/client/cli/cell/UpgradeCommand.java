package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl upgrade}: the parent of the command that finishes an upgrade. */
@Command(name = "upgrade", description = "Finishes an upgrade of the cell.")
public final class UpgradeCommand {
    /** Creates the command without its subcommand, which {@code Lockctl} adds. */
    public UpgradeCommand() {}

    /** {@code lockctl upgrade finish}: enables all features, and rules out a downgrade. */
    @Command(
            name = "finish",
            description =
                    "Lets the cell use every feature of the version that all members run. After this no member can"
                            + " go back to an earlier version.")
    public static final class Finish extends CellCommand {
        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Finish(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            JsonNode answer = shell().ask(client, reason.on(Operation.post(Paths.CELL_FINISH_UPGRADE)))
                    .json();
            shell().print(answer, () -> console().line("the upgrade is finished; no member can go back"));
            return ExitStatus.DONE;
        }
    }
}
