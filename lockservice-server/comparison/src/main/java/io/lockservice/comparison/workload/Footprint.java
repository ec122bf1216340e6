package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;

/** The memory and CPU time that idle servers take. */
final class Footprint {
    /** A runtime returns unused memory only after a while, and Java's compilers are busy at first. */
    private static final Duration IDLE = Duration.ofSeconds(150);

    private static final Duration SAMPLE = Duration.ofSeconds(10);
    private static final double MB_PER_KIB = 1_024 / 1e6;
    private static final Map<String, Figure> STATUS_FIELDS =
            Map.of("VmRSS:", Figure.RESIDENT_MB, "RssAnon:", Figure.PRIVATE_MB);

    private Footprint() {}

    /** Measures servers that have had no clients since {@code idleSince}, once they have been idle for long enough. */
    static Map<Figure, Double> measure(Cluster cluster, Instant idleSince) throws IOException, InterruptedException {
        Thread.sleep(Math.max(
                0, Duration.between(Instant.now(), idleSince.plus(IDLE)).toMillis()));
        Usage before = Usage.now(cluster);
        Thread.sleep(SAMPLE.toMillis());
        Usage used = Usage.now(cluster).since(before);
        Map<Figure, Double> figures = memory(cluster);
        figures.put(Figure.SERVER_CORES, used.servers() / used.seconds());
        return figures;
    }

    /** Returns the mean memory of the servers. */
    static Map<Figure, Double> memory(Cluster cluster) throws IOException {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        for (int server : cluster.servers()) {
            Path status = Path.of("/proc", Long.toString(cluster.process(server).pid()), "status");
            for (String line : Files.readAllLines(status)) {
                String[] words = line.split("\\s+", -1);
                Figure figure = STATUS_FIELDS.get(words[0]);
                if (figure != null) {
                    figures.merge(
                            figure,
                            Long.parseLong(words[1])
                                    * MB_PER_KIB
                                    / cluster.servers().size(),
                            Double::sum);
                }
            }
        }
        return figures;
    }
}
