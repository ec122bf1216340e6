package io.lockservice.client.cli.registry;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code lockctl register}: runs a program, registers it, and reports whether it is healthy. */
@Command(
        name = "register",
        description = {
            "Runs COMMAND, registers it as an instance of SERVICE while it runs, and returns its exit status.",
            "With --health-url, it is down, and not found, unless that URL answers. If the cell is unreachable, COMMAND keeps"
                    + " running, and is registered again later."
        })
public final class RegisterCommand extends CellCommand {
    @Mixin
    private final RegisterOptions options = new RegisterOptions();

    public RegisterCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected boolean waits() {
        return true;
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        try (RegisteredProgram program = new RegisteredProgram(shell(), client, options)) {
            return program.run();
        }
    }
}
