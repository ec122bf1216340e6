package io.lockservice.client.cli.cell;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.CellApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.ReasonOption;
import io.lockservice.client.cli.shell.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl upgrade}: the parent of the command that finishes an upgrade. */
@Command(
        name = "upgrade",
        description = {"Manages an upgrade of the cell.", "  lockctl upgrade finish"})
public final class UpgradeCommand {
    /** Creates the command without its subcommand, which {@code Lockctl} adds. */
    public UpgradeCommand() {}

    /** {@code lockctl upgrade finish}: enables all features, and rules out a downgrade. */
    @Command(
            name = "finish",
            description = {
                "Enables all features of the version that every member runs. Afterwards, no member can be downgraded.",
                "  lockctl upgrade finish"
            })
    public static final class Finish extends CellCommand {
        @Mixin
        private final ReasonOption reason = new ReasonOption();

        public Finish(Shell shell) {
            super(shell);
        }

        @Override
        protected int run(LockServiceClient client) throws InterruptedException {
            JsonNode answer = shell().call(
                            client, reason.on(CellApi.finishUpgrade()).raw())
                    .json();
            shell().print(
                            answer,
                            () -> console()
                                    .line(
                                            "the upgrade is finished; no member can go back to an earlier protocol version"));
            return ExitStatus.DONE;
        }
    }
}
