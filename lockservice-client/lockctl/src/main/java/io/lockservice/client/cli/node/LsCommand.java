package io.lockservice.client.cli.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.api.NodeKind;
import io.lockservice.api.Stat;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.NodeApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import java.util.Objects;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl ls}: lists a directory. */
@Command(
        name = "ls",
        description = {"Lists a directory. The names of directories end with a slash.", "  lockctl ls -l /ls/local/app"
        })
public final class LsCommand extends CellCommand {
    /** Nodes that an earlier version has stored have no time and no author. */
    private static final String UNKNOWN = "-";

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "the directory; default /ls/local")
    private String name = "/ls/local";

    @Option(
            names = "-l",
            description =
                    "also prints the length, the version (for --if-match), the revision of the last change, and when and"
                            + " by whom the content was written")
    private boolean details;

    @Option(
            names = {"-R", "--recursive"},
            description = "also lists everything below")
    private boolean recursive;

    public LsCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        NodeApi.Entry node = shell().call(client, NodeApi.getEntry(named(name)));
        String top = node.stat().name();
        int start = isListed(node.stat()) ? top.length() + 1 : top.lastIndexOf('/') + 1;
        ArrayNode listed = JsonNodeFactory.instance.arrayNode();
        Table table = new Table(console(), "LENGTH", "VERSION", "CHANGED", "MODIFIED", "BY", "NAME");
        Consumer<NodeApi.Entry> show = each -> {
            String shown = each.stat().name().substring(start) + (isListed(each.stat()) ? "/" : "");
            if (shell().json()) {
                listed.add(each.json());
            } else if (details) {
                row(table, each, shown);
            } else {
                console().line(Console.plain(shown));
            }
            if (isListed(each.stat()) && !each.readable()) {
                console().note("you may not read what is in " + shown);
            }
        };
        if (isListed(node.stat())) {
            shell().each(
                            client,
                            NodeApi.listEntries(named(name), recursive),
                            page -> page.entries().forEach(show));
        } else {
            show.accept(node);
        }
        shell().print(Shell.listed(recursive ? "descendants" : "children", listed), () -> {
            if (details) {
                table.print();
            }
        });
        return ExitStatus.DONE;
    }

    private static void row(Table table, NodeApi.Entry node, String shown) {
        Stat stat = node.stat();
        table.row(
                Integer.toString(stat.length()),
                version(stat),
                Long.toString(stat.modifiedRevision()),
                Objects.toString(node.modifiedAt(), UNKNOWN),
                Objects.toString(stat.modifiedBy(), UNKNOWN),
                shown + (stat.ephemeral() ? " (ephemeral)" : ""));
    }

    /** A directory, or a file that serves as one. Other files have only locks below them. */
    private static boolean isListed(Stat stat) {
        return stat.kind() == NodeKind.DIRECTORY || (stat.ledger() != null && stat.childCount() > 0);
    }
}
