package io.lockservice.client.cli.lock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl locks}: lists locks with their holders and waiting clients. */
@Command(name = "locks", description = "Lists the locks that are held or waited for, with their holders.")
public final class LocksCommand extends CellCommand {
    /** How many holders and waiters each lock shows if one has too many for a reply. */
    private static final int ENTRIES = 100;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "only locks at and below this name")
    private String prefix = "/ls/local";

    @Option(
            names = "--contended",
            description =
                    "only locks that have a queue or a lock-delay, or have refused somebody in the last ten minutes")
    private boolean contended;

    @Option(
            names = "--sort",
            paramLabel = "ORDER",
            description = "name (the default); held: the oldest hold first; queue: the longest queue first")
    private Order order = Order.NAME;

    private enum Order {
        NAME,
        HELD,
        QUEUE
    }

    public LocksCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        named(prefix);
        List<JsonNode> sorted = new ArrayList<>();
        list(client).forEach(sorted::add);
        if (order == Order.HELD) {
            // Tokens grow with every grant, and are known even where the time is not.
            sorted.sort(Comparator.comparingLong(
                    lock -> lock.path("holders").path(0).path("token").asLong(Long.MAX_VALUE)));
        } else if (order == Order.QUEUE) {
            sorted.sort(Comparator.comparingInt(
                    lock -> -lock.path("waiterCount").asInt(lock.path("waiters").size())));
        }
        ArrayNode locks = JsonNodeFactory.instance.arrayNode().addAll(sorted);
        shell().print(Shell.listed("locks", locks), () -> {
            Table table = new Table(
                    console(), "NAME", "MODE", "TOKEN", "SINCE", "HOST", "ADDRESS", "CLIENT", "NOTE", "TRACE");
            locks.forEach(lock -> rows(table, lock));
            table.print();
        });
        return ExitStatus.DONE;
    }

    private ArrayNode list(LockServiceClient client) throws InterruptedException {
        String path = Paths.query(Paths.LOCKS, Paths.parameter("prefix", prefix), contended ? "contended=true" : "");
        try {
            return shell().pages(client, path, "locks");
        } catch (LockServiceException refusal) {
            if (Problems.isBadField(refusal, "contended")) {
                throw CommandFailure.refused(
                        "cell-too-old",
                        "the cell runs an earlier version, which cannot select locks; use --sort queue instead");
            } else if (!Problems.isCode(refusal, ProblemCode.CONTENT_TOO_LARGE)) {
                throw refusal;
            }
            return shell().pages(client, Paths.query(path, "entries=" + ENTRIES), "locks");
        }
    }

    private static void more(Table table, JsonNode lock, String count, String list) {
        int more = lock.path(count).asInt() - lock.path(list).size();
        if (more > 0) {
            table.row(lock.path("name").asText(), "", "", "", "", "", "and " + more + " more " + list, "", "");
        }
    }

    private static void rows(Table table, JsonNode lock) {
        String name = lock.path("name").asText();
        for (JsonNode holder : lock.path("holders")) {
            table.row(
                    name,
                    holder.path("mode").asText(),
                    holder.path("token").asText(),
                    since(holder.path("heldMs")),
                    holder.path("host").asText(""),
                    holder.path("address").asText(""),
                    holder.path("client").asText(),
                    holder.path("note").asText(),
                    holder.path("traceId").asText());
        }
        more(table, lock, "holderCount", "holders");
        for (JsonNode waiter : lock.path("waiters")) {
            table.row(
                    name,
                    "waiting",
                    "",
                    since(waiter.path("waitedMs")),
                    waiter.path("host").asText(""),
                    waiter.path("address").asText(""),
                    waiter.path("client").asText(),
                    "",
                    "");
        }
        more(table, lock, "waiterCount", "waiters");
        if (lock.path("holders").isEmpty() && lock.path("waiters").isEmpty()) {
            table.row(name, lock.path("mode").asText(), "", "", "", "", "", "", "");
        }
    }

    private static String since(JsonNode ms) {
        return ms.isNumber() ? Durations.text(ms.asLong()) : "";
    }
}
