package io.lockservice.comparison.workload;

import java.util.List;
import java.util.stream.Stream;

/** Something that is measured. */
public interface Workload {
    /** Its name on the command line and in the results. */
    String name();

    /** How many clients, files or other things to measure it with, unless the command line says so. */
    List<Integer> sizes();

    /** Measures it once with one size. */
    void measure(Site site, int size) throws Exception;

    /** Whether the servers must have no data from other workloads. */
    default boolean needsOwnCluster() {
        return false;
    }

    /** Whether it is measured only if the command line names it. */
    default boolean needsOwnRun() {
        return false;
    }

    /** All workloads, in the order in which they are measured: those that stop servers come last. */
    static List<Workload> all() {
        return Stream.<Workload>concat(
                        Throughput.ALL.stream(),
                        Stream.of(
                                new ShareOfPeak("locks"),
                                new ShareOfPeak("writes"),
                                new ShareOfPeak("reads"),
                                new Resolving("resolving", List.of(64)),
                                new Watching("watching", List.of(500)),
                                new HandOver("elections", List.of(30)),
                                new Idling("idle", List.of(20)),
                                Sessions.USUAL,
                                Sessions.LONG,
                                new LeaderFailure("leader-killed", LeaderFailure.Kind.KILLED),
                                new LeaderFailure("leader-frozen", LeaderFailure.Kind.FROZEN),
                                new Return("return", List.of(64)),
                                new Storm("storm", List.of(2_000)),
                                new Restart("restart", List.of(200_000))))
                .toList();
    }
}
