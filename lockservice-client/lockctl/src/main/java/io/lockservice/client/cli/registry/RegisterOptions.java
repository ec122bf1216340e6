package io.lockservice.client.cli.registry;

import io.lockservice.client.SessionOptions;
import io.lockservice.client.cli.program.ForwardOption;
import io.lockservice.client.cli.program.Margins;
import io.lockservice.client.cli.shell.CommandFailure;
import io.lockservice.client.cli.shell.Durations;
import io.lockservice.client.registry.Instance;
import io.lockservice.text.HostAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options for registering an instance. */
final class RegisterOptions {
    private static final double LONGEST_SECONDS = 86_400;
    private static final Margins MARGINS = new Margins(5_000, 0);

    @Parameters(index = "0", paramLabel = "SERVICE", description = "the name of the service")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "the name of this instance, unique within the service")
    private String id = "";

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "the program to run, with its arguments, after --")
    private List<String> command = List.of();

    @Option(
            names = "--address",
            required = true,
            paramLabel = "ADDRESS",
            description = "IP address or host name of the instance")
    private String address = "";

    @Option(names = "--port", required = true, paramLabel = "PORT", description = "port of the instance")
    private int port;

    @Option(names = "--tag", paramLabel = "TAG", description = "a tag for clients to select by; may be repeated")
    private List<String> tags = List.of();

    @Option(names = "--metadata", paramLabel = "KEY=VALUE", description = "metadata for clients; may be repeated")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "share of the load compared to other instances; default 1")
    private int weight = 1;

    @Mixin
    private final HealthOptions health = new HealthOptions();

    @Option(
            names = "--lease",
            paramLabel = "SECONDS",
            description =
                    "the TTL: how long the instance stays registered without a keep-alive from lockctl; default 12")
    private double leaseSeconds = 12;

    @Option(
            names = {"--stop-timeout", "--grace"},
            paramLabel = "SECONDS",
            description = "time between TERM and KILL if lockctl is stopped; default 30")
    private @Nullable Double stopSeconds;

    @Option(
            names = "--drain-time",
            paramLabel = "SECONDS",
            description =
                    "if lockctl is stopped: how long the instance is draining before COMMAND gets TERM; default 0")
    private double drainSeconds;

    @Mixin
    private final ForwardOption forward = new ForwardOption();

    ForwardOption forward() {
        return forward;
    }

    String service() {
        return ServiceFormats.plain(service);
    }

    String id() {
        return ServiceFormats.plain(id);
    }

    List<String> command() {
        return command;
    }

    Instance instance() {
        String wrong = HostAddress.problem(address);
        if (wrong != null) {
            // The cell would refuse it too, but only while the program is already running.
            throw CommandFailure.usage("--address: " + wrong);
        }
        try {
            return new Instance(address, port, tags, metadata, weight);
        } catch (IllegalArgumentException e) {
            throw CommandFailure.usage(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The client name is the same at every start, on any machine. So a restarted instance replaces the entry of one
     * that was killed.
     */
    SessionOptions session() {
        return SessionOptions.describedBy(service + "/" + id)
                .withLeaseMs(Durations.ms("--lease", leaseSeconds, 1, LONGEST_SECONDS));
    }

    Margins margins() {
        return stopSeconds == null
                ? MARGINS
                : MARGINS.withStopMs(Durations.ms("--stop-timeout or --grace", stopSeconds, 0, LONGEST_SECONDS));
    }

    long drainMs() {
        return Durations.ms("--drain-time", drainSeconds, 0, LONGEST_SECONDS);
    }

    HealthOptions health() {
        return health;
    }
}
