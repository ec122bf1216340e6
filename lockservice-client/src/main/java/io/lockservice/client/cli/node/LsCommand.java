package io.lockservice.client.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl ls}: lists a directory. */
@Command(name = "ls", description = "Lists a directory. Names of directories end with a slash.")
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
        String path = Paths.node(named(name));
        JsonNode stat = shell().ask(client, Operation.get(path)).json();
        String top = stat.path("name").asText();
        int start = isListed(stat) ? top.length() + 1 : top.lastIndexOf('/') + 1;
        String field = recursive ? "descendants" : "children";
        ArrayNode listed = JsonNodeFactory.instance.arrayNode();
        Table table = new Table(console(), "LENGTH", "VERSION", "CHANGED", "MODIFIED", "BY", "NAME");
        Consumer<JsonNode> show = each -> {
            String shown = each.path("name").asText().substring(start) + (isListed(each) ? "/" : "");
            if (shell().json()) {
                listed.add(each);
            } else if (details) {
                row(table, each, shown);
            } else {
                console().line(Console.plain(shown));
            }
            if (isListed(each) && !each.path("readable").asBoolean(true)) {
                console().note("you may not read what is in " + shown);
            }
        };
        if (isListed(stat)) {
            shell().each(client, path + "?" + field + "=true", field, show);
        } else {
            show.accept(stat);
        }
        shell().print(Shell.listed(field, listed), () -> {
            if (details) {
                table.print();
            }
        });
        return ExitStatus.DONE;
    }

    private static void row(Table table, JsonNode stat, String shown) {
        table.row(
                stat.path("length").asText(),
                version(stat),
                stat.path("modifiedRevision").asText(),
                stat.path("modifiedAt").asText(UNKNOWN),
                stat.path("modifiedBy").asText(UNKNOWN),
                shown + (stat.path("ephemeral").asBoolean() ? " (ephemeral)" : ""));
    }

    /** A directory, or a file that serves as one. Other files have only locks below them. */
    private static boolean isListed(JsonNode stat) {
        return stat.path("kind").asText().equals("directory")
                || (stat.has("ledger") && stat.path("childCount").asInt() > 0);
    }
}
