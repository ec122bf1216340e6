package io.lockservice.client.cli.registry;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.Raw;
import io.lockservice.client.calls.Records;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.cli.shell.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl services}: lists all services, the instances of one, or all about one instance. */
@Command(
        name = "services",
        description = {
            "Lists the services or the instances of one service, or shows why an instance has its status.",
            "  lockctl services web --status any"
        })
public final class ServicesCommand extends CellCommand {
    private static final int MAX_NAMES_IN_HINT = 10;

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "the name of one service")
    private @Nullable String service;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INSTANCE",
            description = "the id of one instance, to show its health reports and recent changes")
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
            showInstance(client, InstanceName.typed(service, id));
        } else {
            show(client, service);
        }
        return ExitStatus.DONE;
    }

    private void showInstance(LockServiceClient client, InstanceName name) throws InterruptedException {
        Raw<ServiceApi.Report> reply = shell().call(
                        client,
                        ServiceApi.getInstance(name.service(), name.id()).raw());
        ServiceApi.Report report = reply.value();
        if (report.instance() == null
                && report.drain() == null
                && report.changes().isEmpty()) {
            throw name.missing("");
        }
        shell().print(reply.json(), () -> Verdicts.print(console(), name, report));
    }

    private void list(List<ServiceApi.Count> all) {
        List<ServiceApi.Count> selected = new ArrayList<>();
        List<String> noneUp = new ArrayList<>();
        for (ServiceApi.Count each : all) {
            if (status.label().equals(StatusOption.ANY) || count(each, status.label()) > 0) {
                selected.add(each);
            } else if (!status.isGiven() && !each.retired()) {
                noneUp.add(each.name());
            }
        }
        shell().print(Shell.listed("services", selected, ServiceApi.Count::json), () -> {
            printCounts(selected);
            if (!noneUp.isEmpty()) {
                console().note("no instance is up in " + some(noneUp) + "; see `lockctl services --status any`");
            }
        });
    }

    private void printCounts(List<ServiceApi.Count> services) {
        List<String> labels =
                status.isGiven() ? List.of(StatusOption.UP, "down", "draining") : List.of(StatusOption.UP);
        Table table = status.isGiven()
                ? new Table(console(), "SERVICE", "UP", "DOWN", "DRAINING")
                : new Table(console(), "SERVICE", "INSTANCES");
        for (ServiceApi.Count each : services) {
            Stream<String> counts = labels.stream().map(label -> Integer.toString(count(each, label)));
            table.row(Stream.concat(Stream.of(each.name()), counts).toArray(String[]::new));
        }
        table.print();
    }

    /** {@code label} is a status. */
    private static int count(ServiceApi.Count service, String label) {
        return label.equals(StatusOption.UP)
                ? service.up()
                : label.equals("down") ? service.down() : service.draining();
    }

    private static String some(List<String> names) {
        int more = names.size() - MAX_NAMES_IN_HINT;
        return more > 0
                ? String.join(", ", names.subList(0, MAX_NAMES_IN_HINT)) + " and " + more + " more"
                : String.join(", ", names);
    }

    private void show(LockServiceClient client, String name) throws InterruptedException {
        ServiceApi.Service found = instances(client, name, status.label());
        shell().print(found.json(), () -> printInstances(found));
        if (shell().json() || (!status.isGiven() && !found.instances().isEmpty())) {
            return;
        }
        ServiceApi.Service all =
                status.label().equals(StatusOption.ANY) ? found : instances(client, name, StatusOption.ANY);
        if (!status.isGiven() && !all.instances().isEmpty()) {
            console().note("no instance is up; see `lockctl services " + name + " --status any`");
        }
        ServiceApi.Past past = Records.read(all.json(), ServiceApi.Past.class);
        if (all.instances().isEmpty() || !past.departures().isEmpty()) {
            noteDepartures(name, past);
        }
    }

    /** These lines go to stderr, because scripts read each line of the output as an instance. */
    private void noteDepartures(String name, ServiceApi.Past past) {
        if (!past.exists()) {
            console().note("there is no service " + name + "; `lockctl services --status any` lists the names");
            return;
        }
        console()
                .note((past.departures().isEmpty()
                                ? "no instance has left since "
                                : "instances that have left, complete since ")
                        + past.departuresSince());
        for (ServiceApi.Departure each : past.departures()) {
            console()
                    .note("  " + each.time() + "  " + each.cause() + "  " + each.id() + " at " + each.address() + ": "
                            + each.reason());
        }
    }

    private ServiceApi.Service instances(LockServiceClient client, String name, String label)
            throws InterruptedException {
        return StatusOption.instances(shell(), client, name, label, tags);
    }

    private void printInstances(ServiceApi.Service found) {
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
        for (ServiceApi.Instance each : found.instances()) {
            table.row(columns(
                    each.id(),
                    ServiceFormats.hostAndPort(each),
                    Integer.toString(each.weight()),
                    String.join(",", each.tags()),
                    each.metadata().entrySet().stream()
                            .map(pair -> pair.getKey() + "=" + pair.getValue())
                            .collect(Collectors.joining(",")),
                    each.session(),
                    Verdicts.status(each),
                    each.reason(),
                    Verdicts.others(each)));
        }
        table.print();
        if (!found.absentDrains().isEmpty()) {
            console().note("drained, but not registered now: " + some(found.absentDrains()));
        }
    }

    /** The last three are about the status. */
    private String[] columns(String... all) {
        return status.isGiven() ? all : Arrays.copyOf(all, all.length - 3);
    }
}
