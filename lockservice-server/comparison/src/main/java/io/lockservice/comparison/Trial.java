package io.lockservice.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.comparison.etcd.Etcd;
import io.lockservice.comparison.load.Disk;
import io.lockservice.comparison.load.Participants;
import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.turn.Turns;
import io.lockservice.comparison.workload.Site;
import io.lockservice.comparison.workload.Throughput;
import io.lockservice.comparison.workload.WarmUp;
import io.lockservice.comparison.workload.Workload;
import io.lockservice.comparison.zookeeper.CellPort;
import io.lockservice.comparison.zookeeper.Ensemble;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Measures one system once. A trial runs in its own process, so that each system gets clients that have just started. Its first
 * turn covers the first minute and the warm-up, without a rest. Each later turn measures one figure.
 */
final class Trial {
    /** The time for all figures of the first minute. The rest of the minute goes into connecting the clients. */
    private static final double FIRST_SECONDS = 45;

    private final Plan plan;
    private final Product product;
    private final int round;
    private final Path results;
    private final Turns turns;
    private final @Nullable Certificates tls;

    /** @param results the file to which the figures are added */
    record Task(Plan plan, Product product, int round, String results) {}

    private Trial(Task task, Turns turns) {
        this.plan = task.plan();
        this.product = task.product();
        this.round = task.round();
        this.results = Path.of(task.results());
        this.turns = turns;
        this.tls = plan.usesTls() ? new Certificates(Path.of(plan.home())) : null;
    }

    /** Reads a {@link Task} as a line of JSON, and measures until that is done or the other process has ended. */
    public static void main(String[] arguments) throws IOException {
        Turns turns = Turns.ofThisProcess();
        System.exit(new Trial(new ObjectMapper().readValue(turns.task(), Task.class), turns).status());
    }

    /** The program must exit with this in any case: the clients' libraries have threads that do not end. */
    private int status() {
        try {
            return measure() ? 0 : 1;
        } catch (Exception | Error failure) {
            System.out.printf("%-12s was not measured: %s%n", product, failure);
            return 1;
        }
    }

    /** Returns false if something could not be measured. */
    private boolean measure() throws Exception {
        if (tls != null) {
            // For asking the servers about themselves.
            SSLContext.setDefault(tls.ofClient().context());
        }
        add(Phase.FIRST_MINUTE, "disk", 1, Map.of(Figure.SYNC_MS, Disk.syncMs(place())));
        List<Workload> wanted = Workload.all().stream()
                .filter(each -> plan.workloads().isEmpty()
                        ? !each.needsOwnRun()
                        : plan.workloads().contains(each.name()))
                .toList();
        List<Workload> together =
                wanted.stream().filter(each -> !each.needsOwnCluster()).toList();
        boolean isComplete = together.isEmpty() || onNewCluster(site -> measure(site, together));
        if (plan.phases().contains(Phase.WARM)) {
            for (Workload each :
                    wanted.stream().filter(Workload::needsOwnCluster).toList()) {
                isComplete &= succeedsInTurns(
                        each,
                        size -> onNewCluster(site -> {
                            each.measure(site, size);
                            return true;
                        }));
            }
        }
        return isComplete;
    }

    private interface Work {
        boolean run(Site site) throws Exception;
    }

    private boolean onNewCluster(Work work) throws Exception {
        Deployment deployment = deployment();
        try (Cluster cluster = Cluster.start(deployment, plan.profiler(), place());
                Participants participants = new Participants(deployment)) {
            return work.run(new Site(deployment, cluster, participants, plan.seconds(), this::add));
        }
    }

    private boolean measure(Site site, List<Workload> workloads) throws Exception {
        boolean isComplete = !plan.phases().contains(Phase.FIRST_MINUTE) || measureCold(site, workloads);
        if (plan.phases().contains(Phase.WARM)) {
            if (plan.warmOperations() > 0) {
                WarmUp.run(site, plan.warmOperations());
            }
            Usage.awaitQuiet(site.cluster());
            for (Workload each : workloads) {
                isComplete &= succeedsInTurns(each, size -> {
                    each.measure(site, size);
                    Usage.awaitQuiet(site.cluster());
                });
            }
        }
        return isComplete;
    }

    private boolean measureCold(Site site, List<Workload> workloads) {
        List<Throughput> cold = workloads.stream()
                .filter(Throughput.class::isInstance)
                .map(Throughput.class::cast)
                .toList();
        int figures = cold.stream().mapToInt(each -> sizes(each).size()).sum();
        Site brief = site.withSeconds(Math.min(site.seconds(), FIRST_SECONDS / Math.max(1, figures)));
        boolean isComplete = true;
        for (Throughput each : cold) {
            isComplete &= sizes(each).stream()
                    .allMatch(size -> succeeds(each, size, clients -> each.measureCold(brief, clients)));
        }
        return isComplete;
    }

    private interface Step {
        void run(int size) throws Exception;
    }

    private boolean succeedsInTurns(Workload workload, Step step) throws InterruptedException {
        boolean isComplete = true;
        for (int size : sizes(workload)) {
            // Also for a size that is left out, so that all systems stay at the same figure.
            turns.next();
            isComplete = isComplete && succeeds(workload, size, step);
        }
        return isComplete;
    }

    /** What cannot be measured on this machine does not end the whole run. Larger sizes would only fail later. */
    private boolean succeeds(Workload workload, int size, Step step) {
        try {
            step.run(size);
            return true;
        } catch (Exception failure) {
            System.out.printf(
                    "%-12s %s was not measured with %d or more: %s%n", product, workload.name(), size, failure);
            return false;
        }
    }

    private List<Integer> sizes(Workload workload) {
        return plan.sizes().isEmpty() ? workload.sizes() : plan.sizes();
    }

    private Path place() {
        return results.resolveSibling("");
    }

    private Deployment deployment() {
        return switch (product) {
            case LOCKSERVICE -> new Cell(Path.of(plan.home()), plan.servers(), Cell.Use.PLAIN, tls);
            case ETCD -> new Etcd(Path.of(plan.etcd()), plan.servers(), tls);
            case ZOOKEEPER -> new Ensemble(plan.servers(), tls);
            case ZOOKEEPER_PORT -> {
                Cell cell = new Cell(Path.of(plan.home()), plan.servers(), Cell.Use.ZOOKEEPER, tls);
                yield new CellPort(cell, cell.extraPorts());
            }
        };
    }

    private void add(Phase phase, String name, int size, Map<Figure, Double> figures) throws IOException {
        String workload = plan.usesTls() ? name + Measurement.WITH_TLS : name;
        Results.read(results)
                .with(new Measurement(product, plan.servers(), phase, round, workload, size, figures))
                .write(results);
        System.out.printf("%-12s %-13s %-17s %7d  %s%n", product, phase, workload, size, Progress.text(figures));
    }
}
