package io.lockservice.comparison.language;

import io.lockservice.comparison.load.Usage;
import io.lockservice.comparison.result.Figure;
import io.lockservice.comparison.result.Language;
import io.lockservice.comparison.result.Product;
import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.workload.Rates;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** A running load generator in another language. It exits when its input closes, so it ends with this process. */
record Generator(Language language, Process process) {
    private static final String SCRIPT = "lockservice-server/comparison/languages/run";
    private static final double NANOS_PER_SECOND = 1e9;

    /** Starts the generator of the checkout in {@code sources}. */
    static Generator start(
            Path sources, Language language, Product product, List<String> urls, @Nullable Certificates tls)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(
                sources.resolve(SCRIPT).toString(),
                language.name().toLowerCase(Locale.ROOT),
                product.isCell() ? "lockservice" : "etcd",
                String.join(",", urls)));
        if (tls != null) {
            command.add(tls.authority().toString());
            command.add(tls.certificate(Certificates.APPLICATION).toString());
            command.add(tls.key(Certificates.APPLICATION).toString());
        }
        return new Generator(
                language,
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start());
    }

    /** Lets the generator exit while the servers still run. Otherwise its clients would report their failure. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        process.waitFor();
    }

    Map<Figure, Double> measure(Cluster cluster, Load load, int callers, double seconds) throws IOException {
        Usage before = Usage.now(cluster);
        long[] nanos = run(load, callers, seconds);
        Usage used = Usage.now(cluster).since(before).withClients(nanos[1] / NANOS_PER_SECOND);
        Histogram times = new Histogram(3);
        Arrays.stream(nanos).skip(2).forEach(times::recordValue);
        return Rates.of(used, times, nanos[0] / NANOS_PER_SECOND);
    }

    /** Returns the duration of the load, the generator's CPU time, and the latency of each operation, in nanoseconds. */
    long[] run(Load load, int callers, double seconds) throws IOException {
        BufferedWriter input = process.outputWriter(StandardCharsets.UTF_8);
        input.write(load.workload() + " " + callers + " " + load.bytes() + " " + Math.round(seconds * 1_000) + "\n");
        input.flush();
        String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new IOException("the load generator for " + language + " has exited. The lines above say why");
        }
        return Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    }
}
