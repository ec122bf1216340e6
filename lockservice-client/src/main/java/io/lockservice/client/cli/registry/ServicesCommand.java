package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import io.lockservice.client.protocol.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code lockctl services}: lists all services, or the instances of one. */
@Command(name = "services", description = "Lists the services, or the instances of one service.")
public final class ServicesCommand extends CellCommand {
    private static final int MOST_NAMES_IN_HINT = 10;

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "the name of one service")
    private @Nullable String service;

    @Mixin
    private final StatusOption status = new StatusOption();

    public ServicesCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        status.label();
        if (service == null) {
            list(all(client));
        } else {
            show(client, service);
        }
        return ExitStatus.DONE;
    }

    private ArrayNode all(LockServiceClient client) throws InterruptedException {
        try {
            return shell().pages(client, Paths.SERVICES + "?status=any", "services");
        } catch (LockServiceException refusal) {
            if (!Problems.isBadField(refusal, "status")) {
                throw refusal;
            }
            return shell().pages(client, Paths.SERVICES, "services");
        }
    }

    private void list(ArrayNode all) {
        ArrayNode selected = all.arrayNode();
        List<String> noneUp = new ArrayList<>();
        for (JsonNode each : all) {
            if (status.label().equals(StatusOption.ANY) || count(each, status.label()) > 0) {
                selected.add(each);
            } else if (!status.isGiven()) {
                noneUp.add(each.path("name").asText());
            }
        }
        shell().print(Shell.listed("services", selected), () -> {
            printCounts(selected);
            if (!noneUp.isEmpty()) {
                console().note("no instance is up in " + some(noneUp) + "; see `lockctl services --status any`");
            }
        });
    }

    private void printCounts(ArrayNode services) {
        List<String> labels =
                status.isGiven() ? List.of(StatusOption.UP, "down", "draining") : List.of(StatusOption.UP);
        Table table = status.isGiven()
                ? new Table(console(), "SERVICE", "UP", "DOWN", "DRAINING")
                : new Table(console(), "SERVICE", "INSTANCES");
        for (JsonNode each : services) {
            Stream<String> counts = labels.stream().map(label -> Integer.toString(count(each, label)));
            table.row(
                    Stream.concat(Stream.of(each.path("name").asText()), counts).toArray(String[]::new));
        }
        table.print();
    }

    /** An older cell has only {@code instanceCount}. */
    private static int count(JsonNode service, String label) {
        return service.path(label.equals(StatusOption.UP) ? "instanceCount" : label)
                .asInt();
    }

    private static String some(List<String> names) {
        int more = names.size() - MOST_NAMES_IN_HINT;
        return more > 0
                ? String.join(", ", names.subList(0, MOST_NAMES_IN_HINT)) + " and " + more + " more"
                : String.join(", ", names);
    }

    private void show(LockServiceClient client, String name) throws InterruptedException {
        String path = ServiceFormats.path(name);
        JsonNode found = StatusOption.instances(shell(), client, path, status.label());
        shell().print(found, () -> printInstances(found));
        if (!shell().json()
                && !status.isGiven()
                && found.path("instances").isEmpty()
                && !StatusOption.instances(shell(), client, path, StatusOption.ANY)
                        .path("instances")
                        .isEmpty()) {
            console().note("no instance is up; see `lockctl services " + name + " --status any`");
        }
    }

    private void printInstances(JsonNode found) {
        Table table = new Table(
                console(), columns("ID", "ADDRESS", "WEIGHT", "TAGS", "METADATA", "SESSION", "STATUS", "REASON"));
        found.path("instances")
                .forEach(each -> table.row(columns(
                        each.path("id").asText(),
                        ServiceFormats.hostAndPort(each),
                        each.path("weight").asText(),
                        ServiceFormats.texts(each.path("tags")),
                        ServiceFormats.pairs(each.path("metadata")),
                        each.path("session").asText(""),
                        ServiceFormats.status(each) + (each.path("drained").asBoolean() ? " (operator)" : ""),
                        each.path("reason").asText(""))));
        table.print();
        if (!found.path("absentDrains").isEmpty()) {
            console().note("drained, but not registered now: " + ServiceFormats.texts(found.path("absentDrains")));
        }
    }

    /** The last two are the status and its reason. */
    private String[] columns(String... all) {
        return status.isGiven() ? all : Arrays.copyOf(all, all.length - 2);
    }
}
