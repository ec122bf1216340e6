package io.lockservice.client.cli;

import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code lockctl completion}: prints a completion script. */
@Command(
        name = "completion",
        description = {
            "Prints a shell completion script for bash and zsh.",
            "  source <(lockctl completion)",
            "In zsh, first run `autoload -U +X bashcompinit && bashcompinit`."
        })
final class CompletionCommand implements Callable<Integer> {
    private final Console console;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    CompletionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        CommandLine root = spec.root().commandLine();
        console.out().println(AutoComplete.bash(root.getCommandName(), root).stripTrailing());
        return ExitStatus.DONE;
    }
}
