package io.lockservice.client.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lockctl locks}: lists locks with their holders and waiting clients. */
@Command(name = "locks", description = "Lists the locks that are held or waited for, with their holders.")
public final class LocksCommand extends CellCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "only locks at and below this name")
    private String prefix = "/ls/local";

    public LocksCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        named(prefix);
        ArrayNode locks = shell().pages(client, Paths.query(Paths.LOCKS, Paths.parameter("prefix", prefix)), "locks");
        shell().print(Shell.listed("locks", locks), () -> {
            Table table = new Table(console(), "NAME", "MODE", "TOKEN", "SINCE", "CLIENT", "NOTE", "TRACE");
            locks.forEach(lock -> rows(table, lock));
            table.print();
        });
        return ExitStatus.DONE;
    }

    private static void rows(Table table, JsonNode lock) {
        String name = lock.path("name").asText();
        for (JsonNode holder : lock.path("holders")) {
            table.row(
                    name,
                    holder.path("mode").asText(),
                    holder.path("token").asText(),
                    since(holder.path("heldMs")),
                    holder.path("client").asText(),
                    holder.path("note").asText(),
                    holder.path("traceId").asText());
        }
        for (JsonNode waiter : lock.path("waiters")) {
            table.row(
                    name,
                    "waiting",
                    "",
                    since(waiter.path("waitedMs")),
                    waiter.path("client").asText(),
                    "",
                    "");
        }
        if (lock.path("holders").isEmpty() && lock.path("waiters").isEmpty()) {
            table.row(name, lock.path("mode").asText(), "", "", "", "", "");
        }
    }

    private static String since(JsonNode ms) {
        return ms.isNumber() ? Durations.text(ms.asLong()) : "";
    }
}
