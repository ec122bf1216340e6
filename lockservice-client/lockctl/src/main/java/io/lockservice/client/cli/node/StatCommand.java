package io.lockservice.client.cli.node;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockctl stat}: shows the metadata of a file or directory. */
@Command(
        name = "stat",
        description = {"Shows the metadata of a file or directory.", "  lockctl stat /ls/local/app/config"})
public final class StatCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "a file or directory")
    private String name = "";

    public StatCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        NodeApi.Entry node = shell().call(client, NodeApi.getEntry(named(name)));
        shell().print(node.json(), () -> {
            // Also the fields that only a newer cell has.
            node.json()
                    .properties()
                    .forEach(field -> line(field.getKey(), field.getValue().asText()));
            line("version", version(node.stat()));
        });
        return ExitStatus.DONE;
    }

    private void line(String field, String value) {
        console().line("%-18s %s".formatted(field, Console.plain(value)));
    }
}
