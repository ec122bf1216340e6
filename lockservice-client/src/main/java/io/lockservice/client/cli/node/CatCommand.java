package io.lockservice.client.cli.node;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockctl cat}: prints the content of files. */
@Command(name = "cat", description = "Prints the content of files unchanged; with --json one line for each file.")
public final class CatCommand extends CellCommand {
    @Parameters(index = "0..*", arity = "1..*", paramLabel = "NAME", description = "files")
    private List<String> names = List.of();

    public CatCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        for (String name : names) {
            if (shell().json()) {
                console()
                        .json(shell().call(
                                        client,
                                        NodeApi.getNode(named(name), true).raw())
                                .json());
            } else {
                console()
                        .content(shell().call(client, NodeApi.readFile(named(name)))
                                .getBytes());
            }
        }
        return ExitStatus.DONE;
    }
}
