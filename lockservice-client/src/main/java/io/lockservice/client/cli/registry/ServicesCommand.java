package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.lockservice.api.ProblemCode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.LockServiceException;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl services}: lists all services, the instances of one, or all about one instance. */
@Command(
        name = "services",
        description = "Lists the services, or the instances of one service, or shows why an instance has its status.")
public final class ServicesCommand extends CellCommand {
    private static final int MOST_NAMES_IN_HINT = 10;

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "the name of one service")
    private @Nullable String service;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INSTANCE",
            description = "the id of one instance, to see its verdicts and recent changes")
    private @Nullable String id;

    @Option(
            names = "--tag",
            paramLabel = "TAG",
            description = "only instances of SERVICE that have this tag; if it is repeated, all of them")
    private List<String> tags = List.of();

    @Mixin
    private final StatusOption status = new StatusOption();

    public ServicesCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        status.label();
        if (tags.contains("") || (!tags.isEmpty() && (service == null || id != null))) {
            throw CommandFailure.usage("--tag needs a value and a SERVICE, and takes no INSTANCE");
        }
        if (service == null) {
            list(StatusOption.services(shell(), client));
        } else if (id != null) {
            InstanceName name = InstanceName.typed(service, id);
            JsonNode found = instance(client, name);
            shell().print(found, () -> Verdicts.print(console(), name, found));
        } else {
            show(client, service);
        }
        return ExitStatus.DONE;
    }

    private JsonNode instance(LockServiceClient client, InstanceName name) throws InterruptedException {
        try {
            JsonNode found = shell().ask(client, Operation.get(name.path())).json();
            if (!found.hasNonNull("instance")
                    && !found.hasNonNull("drain")
                    && found.path("changes").isEmpty()) {
                throw name.missing("");
            }
            return found;
        } catch (LockServiceException refusal) {
            if (!Problems.isCode(refusal, ProblemCode.METHOD_NOT_ALLOWED)) {
                throw refusal;
            }
        }
        // An older cell has only the list.
        for (JsonNode each : instances(client, name.service(), StatusOption.ANY).path("instances")) {
            if (each.path("id").asText().equals(name.id())) {
                return name.json().set("instance", each);
            }
        }
        throw name.missing("");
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
        JsonNode found = instances(client, name, status.label());
        shell().print(found, () -> printInstances(found));
        if (!shell().json()
                && !status.isGiven()
                && found.path("instances").isEmpty()
                && !instances(client, name, StatusOption.ANY).path("instances").isEmpty()) {
            console().note("no instance is up; see `lockctl services " + name + " --status any`");
        }
    }

    private JsonNode instances(LockServiceClient client, String name, String label) throws InterruptedException {
        return StatusOption.instances(shell(), client, name, label, tags);
    }

    private void printInstances(JsonNode found) {
        Table table = new Table(
                console(),
                columns(
                        "ID",
                        "ADDRESS",
                        "WEIGHT",
                        "TAGS",
                        "METADATA",
                        "SESSION",
                        "STATUS",
                        "REASON",
                        "OTHER VERDICTS"));
        found.path("instances")
                .forEach(each -> table.row(columns(
                        each.path("id").asText(),
                        ServiceFormats.hostAndPort(each),
                        each.path("weight").asText(),
                        ServiceFormats.texts(each.path("tags")),
                        ServiceFormats.pairs(each.path("metadata")),
                        each.path("session").asText(""),
                        Verdicts.status(each),
                        each.path("reason").asText(""),
                        Verdicts.others(each))));
        table.print();
        if (!found.path("absentDrains").isEmpty()) {
            console().note("drained, but not registered now: " + ServiceFormats.texts(found.path("absentDrains")));
        }
    }

    /** The last three are about the status. */
    private String[] columns(String... all) {
        return status.isGiven() ? all : Arrays.copyOf(all, all.length - 3);
    }
}
