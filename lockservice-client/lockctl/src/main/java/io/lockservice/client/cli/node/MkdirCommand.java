package io.lockservice.client.cli.node;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl mkdir}: creates directories. */
@Command(
        name = "mkdir",
        description = {"Creates directories.", "  lockctl mkdir -p /ls/local/app/settings"})
public final class MkdirCommand extends CellCommand {
    @Parameters(index = "0..*", arity = "1..*", paramLabel = "NAME", description = "directories")
    private List<String> names = List.of();

    @Option(
            names = {"-p", "--parents"},
            description = "also creates missing parent directories, and accepts directories that exist")
    private boolean parents;

    public MkdirCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected Map<String, String> advice() {
        return Map.of("no-such-node", "`lockctl mkdir -p` creates missing directories");
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        for (String name : names) {
            shell().show(client, NodeApi.makeDirectory(named(name), parents, false), _ -> {});
        }
        return ExitStatus.DONE;
    }
}
