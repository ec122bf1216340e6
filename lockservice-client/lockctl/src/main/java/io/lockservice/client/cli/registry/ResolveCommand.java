package io.lockservice.client.cli.registry;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.ServiceApi;
import io.lockservice.client.cli.shell.CellCommand;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Console;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.cli.shell.ExitStatus;
import io.lockservice.client.cli.shell.Shell;
import io.lockservice.client.registry.Health;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceChange;
import io.lockservice.client.registry.ServiceInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockctl resolve}: prints the addresses of a service. */
@Command(
        name = "resolve",
        description = {
            "Prints the instances of a service that are up, one ADDRESS:PORT per line. The exit status is 1 if"
                    + " there are none.",
            "  lockctl resolve web --tag blue",
            "With --watch, prints the instances and then each change: `+` for added, `~` for changed, `-` for"
                    + " removed."
        })
public final class ResolveCommand extends CellCommand {
    private static final long POLL_INTERVAL_MS = 1_000;

    /**
     * Age at which the instances are reported as outdated. Longer than a long poll, so the cell has really
     * not responded.
     */
    private static final long AWAY_MS = 30_000;

    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the service")
    private String service = "";

    @Option(names = "--tag", paramLabel = "TAG", description = "only instances with this tag; can be repeated")
    private List<String> tags = new ArrayList<>();

    @Mixin
    private final StatusOption status = new StatusOption();

    @Option(names = "--watch", description = "also prints changes, until it is stopped")
    private boolean watch;

    @Option(names = "--count", paramLabel = "N", description = "with --watch: stops after this number of lines")
    private long count = Long.MAX_VALUE;

    private final Map<String, ServiceInstance> shown = new HashMap<>();
    private long printed;
    private boolean isAway;

    public ResolveCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected boolean waits() {
        return watch;
    }

    @Override
    protected int run(LockServiceClient client) throws InterruptedException {
        ServiceFormats.plain(service);
        status.label();
        if (count < 1 || (count != Long.MAX_VALUE && !watch)) {
            throw CommandFailure.usage("--count must be at least 1, and needs --watch");
        }
        return watch ? watch(client) : resolve(client);
    }

    private int resolve(LockServiceClient client) throws InterruptedException {
        ServiceApi.Service found = StatusOption.instances(shell(), client, service, status.label(), tags);
        if (found.instances().isEmpty()) {
            throw CommandFailure.refused(
                    "no-instances",
                    "there is no instance of " + service
                            + (tags.isEmpty() ? "" : " with the tag " + String.join(" and the tag ", tags))
                            + (status.label().equals(StatusOption.ANY) ? "" : " that is " + status.label())
                            + "; `lockctl services --status any` lists the services");
        }
        shell().print(found.json(), () -> found.instances().forEach(this::printAddress));
        return ExitStatus.DONE;
    }

    private void printAddress(ServiceApi.Instance instance) {
        String health = health(instance.status(), instance.reason());
        console().line(Console.plain(ServiceFormats.hostAndPort(instance) + health));
    }

    private String health(String label, String reason) {
        return status.isGiven() ? ("  " + label + "  " + reason).stripTrailing() : "";
    }

    private int watch(LockServiceClient client) throws InterruptedException {
        shell().explainTimeout(client);
        BlockingQueue<ServiceChange> changes = new LinkedBlockingQueue<>();
        try (NameRegistry registry = NameRegistry.of(client, "lockctl resolve");
                Service watched = shell().await(
                                status.label().equals(StatusOption.UP)
                                        ? registry.resolve(service)
                                        : Service.ofAnyStatus(client, service))) {
            watched.addListener(changes::add);
            shell().noteRefusals(client);
            while (printed < count && !console().out().checkError()) {
                ServiceChange change = changes.poll(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS);
                noteAbsence(watched);
                if (change != null) {
                    print(change);
                }
            }
        }
        return ExitStatus.DONE;
    }

    private void noteAbsence(Service watched) {
        Throwable failure = watched.lastFailure();
        String refusal =
                failure != null && ExitStatus.of(failure) == ExitStatus.REFUSED ? ExitStatus.message(failure) : null;
        boolean away = refusal != null || watched.ageMs() > AWAY_MS;
        if (away != isAway) {
            isAway = away;
            String why =
                    refusal == null ? "the cell has not responded for " + Durations.text(watched.ageMs()) : refusal;
            console().note(away ? why + "; the list may be out of date" : "the cell responds again");
        }
    }

    /** Compares only the instances that have changed, because a service may have thousands. */
    private void print(ServiceChange all) {
        List<ServiceInstance> before = Stream.concat(all.updated().stream(), all.removed().stream())
                .map(each -> shown.remove(each.id()))
                .filter(Objects::nonNull)
                .toList();
        List<ServiceInstance> now = Stream.concat(all.added().stream(), all.updated().stream())
                .filter(each -> each.tags().containsAll(tags))
                .filter(each -> status.selects(each.health().status().label()))
                .toList();
        now.forEach(each -> shown.put(each.id(), each));
        ServiceChange change = ServiceChange.between(before, now);
        change.added().forEach(each -> print("+", "added", each));
        change.updated().forEach(each -> print("~", "updated", each));
        change.removed().forEach(each -> print("-", "removed", each));
        console().out().flush();
    }

    private void print(String mark, String change, ServiceInstance instance) {
        if (printed >= count) {
            return;
        }
        printed++;
        Health health = instance.health();
        if (!shell().json()) {
            console()
                    .line(mark + " "
                            + Console.plain(instance.id() + "  " + instance.hostAndPort()
                                    + health(health.status().label(), health.reason())));
            return;
        }
        ObjectNode line = JsonNodeFactory.instance
                .objectNode()
                .put("change", change)
                .put("service", instance.service())
                .put("id", instance.id())
                .put("address", instance.address())
                .put("port", instance.port());
        instance.tags().forEach(line.putArray("tags")::add);
        instance.metadata().forEach(line.putObject("metadata")::put);
        line.put("weight", instance.weight()).put("session", instance.session());
        line.put("status", health.status().label());
        if (!health.reason().isEmpty()) {
            line.put("reason", health.reason());
        }
        console().json(line);
    }
}
