package io.lockservice.comparison;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lockservice.comparison.result.Measurement;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.result.Results;
import io.lockservice.comparison.system.Java;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Measures all systems in turn, each in a process of its own. */
record Rounds(Plan plan, List<Product> products, Path results) {
    private static final List<String> OPTIONS =
            List.of("-Xmx3g", "-XX:+UseParallelGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off");

    /** Returns false if something could not be measured. */
    boolean run(int count) throws IOException, InterruptedException {
        int last = Results.read(results).measurements().stream()
                .mapToInt(Measurement::round)
                .max()
                .orElse(0);
        boolean isComplete = true;
        List<Product> order = new ArrayList<>(products);
        for (int round = 1; round <= count; round++) {
            for (Product product : order) {
                isComplete &= run(new Turn(plan, product, last + round, results.toString()));
            }
            // A machine may become slower with time, so nobody is always the first.
            Collections.rotate(order, -1);
        }
        return isComplete;
    }

    private static boolean run(Turn turn) throws IOException, InterruptedException {
        Process process = turn.plan()
                .profiler()
                .sampling(Java.run(OPTIONS, Turn.class.getName()))
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // The other process ends when this stream does, also if this process is killed.
        try (OutputStream input = process.getOutputStream()) {
            input.write(new ObjectMapper().writeValueAsBytes(turn));
            input.write('\n');
            input.flush();
            return process.waitFor() == 0;
        }
    }
}
