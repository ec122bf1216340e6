package io.lockservice.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.system.Java;
import io.lockservice.comparison.turn.Rotation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures all systems, each in a process of its own. They take turns for each figure, because the speed of a shared machine can
 * change by half within minutes.
 */
record Rounds(Plan plan, List<Product> products, Path results) {
    /**
     * Left to itself, the collector shrinks the young generation until its pauses take about 1 % of the time. A p99 would then be
     * that of the load generator. The memory is touched at the start, so that the first minute does not pay for its size.
     */
    private static final List<String> OPTIONS = List.of(
            "-XX:+UseParallelGC",
            "-Xmn1g",
            "-Xms1500m",
            "-Xmx3500m",
            "-XX:+AlwaysPreTouch",
            // The clients of a fleet stand for separate programs, so none may resume the TLS session of another.
            "-Dio.netty.handler.ssl.openssl.sessionCacheClient=false",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=off");

    /** Returns false if something could not be measured. */
    boolean run(int count) throws IOException, InterruptedException {
        int last = Results.read(results).measurements().stream()
                .mapToInt(Measurement::round)
                .max()
                .orElse(0);
        boolean isComplete = true;
        List<Product> order = new ArrayList<>(products);
        for (int round = 1; round <= count; round++) {
            isComplete &= run(order, last + round);
            // Nobody is always the first.
            Collections.rotate(order, -1);
        }
        return isComplete;
    }

    private boolean run(List<Product> order, int round) throws IOException, InterruptedException {
        Consumer<String> progress = System.out::println;
        try (Rotation rotation = new Rotation(progress)) {
            for (Product product : order) {
                Trial.Task task = new Trial.Task(plan, product, round, results.toString());
                rotation.start(
                        plan.profiler().sampling(Java.run(OPTIONS, Trial.class.getName())),
                        new ObjectMapper().writeValueAsString(task));
            }
            return rotation.finish();
        }
    }
}
