package io.lockservice.comparison.workload;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.system.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** The memory and CPU time that idle servers take. */
final class Footprint {
    /** A runtime returns unused memory only after a while, and Java's compilers are busy at first. */
    private static final Duration IDLE = Duration.ofSeconds(150);

    private static final Duration SAMPLE = Duration.ofSeconds(10);
    private static final double BYTES_PER_MB = 1e6;
    private static final long PAGE_BYTES = 4_096;

    private Footprint() {}

    /** Measures servers that have had no clients since {@code idleSince}, once they have been idle for long enough. */
    static Map<Figure, Double> measure(Cluster cluster, Instant idleSince) throws IOException, InterruptedException {
        Thread.sleep(Math.max(
                0, Duration.between(Instant.now(), idleSince.plus(IDLE)).toMillis()));
        Usage before = Usage.now(cluster);
        Thread.sleep(SAMPLE.toMillis());
        Usage used = Usage.now(cluster).since(before);
        return Map.of(Figure.SERVER_CORES, used.servers() / used.seconds(), Figure.RESIDENT_MB, residentMb(cluster));
    }

    /** The mean of the servers. */
    static double residentMb(Cluster cluster) throws IOException {
        long pages = 0;
        for (int server : cluster.servers()) {
            Path statm = Path.of("/proc", Long.toString(cluster.process(server).pid()), "statm");
            pages += Long.parseLong(Files.readString(statm).split(" ", -1)[1]);
        }
        return pages * PAGE_BYTES / BYTES_PER_MB / cluster.servers().size();
    }
}
