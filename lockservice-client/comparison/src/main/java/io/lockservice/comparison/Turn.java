package io.lockservice.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.comparison.etcd.Etcd;
import io.lockservice.comparison.load.Disk;
import io.lockservice.comparison.load.Participants;
import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.Deployment;
import io.lockservice.comparison.workload.Peaks;
import io.lockservice.comparison.workload.Site;
import io.lockservice.comparison.workload.Throughput;
import io.lockservice.comparison.workload.Workload;
import io.lockservice.comparison.zookeeper.Ensemble;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Measures one system once. This is a process of its own, so that each system meets clients that have just started.
 *
 * @param results the file to which the figures are added
 */
record Turn(Plan plan, Product product, int round, String results) {
    /** The time for all figures of the first minute. The rest of the minute goes into connecting the clients. */
    private static final double FIRST_SECONDS = 45;

    /** Reads a turn as a line of JSON, and measures until that is done or the other process has ended. */
    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Turn turn = new ObjectMapper().readValue(input.readLine(), Turn.class);
        Thread watch = new Thread(() -> endWith(input), "end with the other process");
        watch.setDaemon(true);
        watch.start();
        System.exit(turn.status());
    }

    /** The program must exit with this in any case: the clients' libraries have threads that do not end. */
    private int status() {
        try {
            return measure() ? 0 : 1;
        } catch (Exception failure) {
            System.out.printf("%-12s was not measured: %s%n", product, failure);
            return 1;
        }
    }

    private static void endWith(BufferedReader input) {
        try {
            while (input.readLine() != null) {
                // There is nothing more to read.
            }
        } catch (IOException closed) {
            // The same as the end.
        }
        System.exit(1);
    }

    /** Returns false if something could not be measured. */
    private boolean measure() throws Exception {
        add(Phase.FIRST_MINUTE, "disk", 1, Map.of(Figure.SYNC_MS, Disk.syncMs(place())));
        List<Workload> wanted = Workload.all().stream()
                .filter(each -> plan.workloads().isEmpty() || plan.workloads().contains(each.name()))
                .toList();
        List<Workload> together =
                wanted.stream().filter(each -> !each.needsOwnCluster()).toList();
        boolean isComplete = together.isEmpty() || onNewCluster(site -> measure(site, together));
        if (plan.phases().contains(Phase.WARM)) {
            for (Workload each :
                    wanted.stream().filter(Workload::needsOwnCluster).toList()) {
                isComplete &= succeeds(
                        each,
                        size -> onNewCluster(site -> {
                            each.measure(site, size);
                            return true;
                        }));
            }
        }
        return isComplete;
    }

    private interface Task {
        boolean run(Site site) throws Exception;
    }

    private boolean onNewCluster(Task task) throws Exception {
        Deployment deployment = deployment();
        try (Cluster cluster = Cluster.start(deployment, plan.profiler(), place());
                Participants participants = new Participants(deployment)) {
            return task.run(new Site(deployment, cluster, participants, plan.seconds(), this::add, new Peaks()));
        }
    }

    private boolean measure(Site site, List<Workload> workloads) throws Exception {
        boolean isComplete = !plan.phases().contains(Phase.FIRST_MINUTE) || measureCold(site, workloads);
        if (plan.phases().contains(Phase.WARM)) {
            if (plan.warmSeconds() > 0) {
                Throughput.warmUp(site, plan.warmSeconds());
            }
            for (Workload each : workloads) {
                isComplete &= succeeds(each, size -> each.measure(site, size));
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
            isComplete &= succeeds(each, size -> each.measureCold(brief, size));
        }
        return isComplete;
    }

    private interface Step {
        void run(int size) throws Exception;
    }

    /** What cannot be measured on this machine does not end the whole run. Larger sizes would only fail later. */
    private boolean succeeds(Workload workload, Step step) {
        for (int size : sizes(workload)) {
            try {
                step.run(size);
            } catch (Exception failure) {
                System.out.printf(
                        "%-12s %s was not measured with %d or more: %s%n", product, workload.name(), size, failure);
                return false;
            }
        }
        return true;
    }

    private List<Integer> sizes(Workload workload) {
        return plan.sizes().isEmpty() ? workload.sizes() : plan.sizes();
    }

    private Path place() {
        return Path.of(results).resolveSibling("");
    }

    private Deployment deployment() {
        return switch (product) {
            case LOCKSERVICE -> new Cell(Path.of(plan.home()), plan.servers());
            case ETCD -> new Etcd(Path.of(plan.etcd()), plan.servers());
            case ZOOKEEPER -> new Ensemble(plan.servers());
        };
    }

    private void add(Phase phase, String workload, int size, Map<Figure, Double> figures) throws IOException {
        Path file = Path.of(results);
        Results.read(file)
                .with(new Measurement(product, plan.servers(), phase, round, workload, size, figures))
                .write(file);
        System.out.printf("%-12s %-13s %-17s %7d  %s%n", product, phase, workload, size, Progress.text(figures));
    }
}
