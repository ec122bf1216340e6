package io.lockservice.comparison;

import io.lockservice.comparison.result.Phase;
import io.lockservice.comparison.system.Profiler;
import java.util.List;

/**
 * What to measure of each system, and how.
 *
 * @param workloads their names; empty for those of a full run
 * @param sizes what to measure instead of each workload's own sizes; empty for these
 * @param servers how many servers each system has
 * @param seconds how long to measure each figure
 * @param warmOperations how many operations of each kind a system gets before it counts as warm
 * @param usesTls whether all connections use TLS, with the certificates in {@code home}
 * @param etcd the program
 * @param home where the server of lockservice was installed
 */
record Plan(
        List<Phase> phases,
        List<String> workloads,
        List<Integer> sizes,
        int servers,
        double seconds,
        int warmOperations,
        boolean usesTls,
        String etcd,
        String home,
        Profiler profiler) {}
