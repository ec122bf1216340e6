package io.lockservice.comparison;

import io.lockservice.comparison.lockservice.Distribution;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Profiler;
import io.lockservice.comparison.system.Removal;
import io.lockservice.comparison.workload.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code comparison run}: measures, and reports what it has measured so far in this place. */
@Command(
        name = "run",
        description = "Starts clusters of the systems on this machine, and measures them in turns. Figures are added to"
                + " those that are in the directory already.")
final class RunCommand implements Callable<Integer> {
    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "lockservice, etcd, zookeeper, or zookeeper_port: a cell with ZooKeeper's clients; default"
                    + " the first three")
    private List<Product> products = Product.WITH_OWN_CLIENTS;

    @Option(
            names = "--workloads",
            split = ",",
            paramLabel = "NAME",
            completionCandidates = WorkloadNames.class,
            description = "${COMPLETION-CANDIDATES}; default all but those below the peak")
    private List<String> workloads = List.of();

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "NUMBER",
            description = "how many clients, sessions or files, instead of each workload's own numbers")
    private List<Integer> sizes = List.of();

    @Option(names = "--servers", paramLabel = "NUMBER", description = "how many servers each system has; default 3")
    private int servers = 3;

    @Option(
            names = "--phases",
            split = ",",
            paramLabel = "NAME",
            description =
                    "first_minute: servers and clients have just started; warm: they have worked for a while; default both")
    private List<Phase> phases = List.of(Phase.values());

    @Option(names = "--rounds", paramLabel = "NUMBER", description = "how often to measure each system; default 3")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            paramLabel = "NUMBER",
            description = "how long to measure each figure; default 3. Below the peak it is three times as long")
    private double seconds = 3;

    @Option(
            names = "--warm-operations",
            paramLabel = "NUMBER",
            description = "the warm-up: this many each of locks, writes and reads; default 50000")
    private int warmOperations = 50_000;

    @Option(names = "--tls", description = "use TLS with certificates on both sides, also between the servers")
    private boolean usesTls;

    @Option(names = "--etcd", paramLabel = "FILE", description = "the server of etcd; default: etcd on the PATH")
    private String etcd = "etcd";

    @Option(
            names = "--lockservice",
            paramLabel = "DIRECTORY",
            description = "a directory with this repository in which the server was built; default: this one")
    private Path sources = Path.of("");

    @Option(
            names = "--profile",
            description = "also show what lockservice uses CPU time for. This slows it down, so use another --out")
    private boolean profiles;

    @Mixin
    private ReportOptions report = new ReportOptions();

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (spec != null && !new WorkloadNames().containsAll(workloads)) {
            throw new ParameterException(
                    spec.commandLine(), "the workloads are " + String.join(", ", new WorkloadNames()));
        }
        if (spec != null
                && profiles
                && !(products.size() == 1 && products.get(0).isCell())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "only one cell is profiled: add --systems lockservice or --systems zookeeper_port");
        }
        if (spec != null && usesTls && products.contains(Product.ZOOKEEPER_PORT)) {
            throw new ParameterException(spec.commandLine(), "zookeeper_port is only measured without --tls");
        }
        Path directory = report.directory().toAbsolutePath();
        Path file = directory.resolve("results.json");
        Results before = Files.exists(file) ? Results.read(file) : new Results(List.of(), List.of());
        before.about(Versions.describe(products, etcd)).write(file);
        Path home = Files.createTempDirectory(directory, "lockservice-");
        Removal removal = Removal.atExit(home);
        try {
            if (products.stream().anyMatch(Product::isCell)) {
                Distribution.install(sources, home);
            }
            if (usesTls) {
                new Certificates(home).create(servers);
            }
            Profiler profiler = profiles ? Profiler.install(home) : new Profiler(null);
            Plan plan = new Plan(
                    phases,
                    workloads,
                    sizes,
                    servers,
                    seconds,
                    warmOperations,
                    usesTls,
                    etcd,
                    home.toString(),
                    profiler);
            boolean isComplete = new Rounds(plan, products, file).run(rounds);
            report.write(List.of(file));
            return isComplete ? 0 : 1;
        } finally {
            removal.close();
        }
    }

    /** What {@code --workloads} knows. */
    static final class WorkloadNames extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        WorkloadNames() {
            super(Workload.all().stream().map(Workload::name).toList());
        }
    }
}
