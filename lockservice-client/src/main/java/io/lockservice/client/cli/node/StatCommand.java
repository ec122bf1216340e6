package io.lockservice.client.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockctl stat}: shows the metadata of a file or directory. */
@Command(name = "stat", description = "Shows the metadata of a file or directory.")
public final class StatCommand extends CellCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "a file or directory")
    private String name = "";

    public StatCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        JsonNode stat =
                shell().ask(client, Operation.get(Paths.node(named(name)))).json();
        shell().print(stat, () -> {
            stat.properties()
                    .forEach(field -> line(field.getKey(), field.getValue().asText()));
            line("version", version(stat));
        });
        return ExitStatus.DONE;
    }

    private void line(String field, String value) {
        console().line("%-18s %s".formatted(field, Console.plain(value)));
    }
}
