package io.lockservice.comparison.load;

import io.lockservice.comparison.system.Cluster;
import io.lockservice.comparison.system.CompilerTime;
import io.lockservice.comparison.system.Profile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * CPU time in seconds that was used until a moment, or between two moments.
 *
 * @param seconds the time itself
 * @param servers used by the servers of the cluster
 * @param compilers the part of {@code servers} that Java's compilers have used
 * @param clients used by this process
 * @param clientCompilers the compilers' part of {@code clients}
 * @param others used by everything else on this machine, and by other machines that share its processors
 * @param profile what servers and clients have used it for; empty unless they are profiled
 */
public record Usage(
        double seconds,
        double servers,
        double compilers,
        double clients,
        double clientCompilers,
        double others,
        Profile profile) {
    private static final Path MACHINE = Path.of("/proc/stat");
    private static final double TICKS_PER_SECOND = 100;
    private static final double NANOS_PER_SECOND = 1e9;

    private static final double QUIET_CORES = 0.2;
    private static final Duration LOOK = Duration.ofMillis(250);
    private static final int MAX_LOOKS = 20;

    /** The columns of busy time in {@link #MACHINE}: user, nice, system, irq, softirq, steal. */
    private static final int[] BUSY = {1, 2, 3, 6, 7, 8};

    /** What was used until now. */
    public static Usage now(Cluster cluster) {
        Profile profile = cluster.profile();
        double compilers = seconds(cluster.compilerCpu());
        double clientCompilers = seconds(CompilerTime.of(ProcessHandle.current()));
        double servers = seconds(cluster.cpu());
        double clients = ofThisProcess();
        return new Usage(
                System.nanoTime() / NANOS_PER_SECOND,
                servers,
                compilers,
                clients,
                clientCompilers,
                machine() - servers - clients,
                profile);
    }

    /**
     * Waits up to five seconds until servers and clients use less than a fifth of a core. What a load has left them to do, such as
     * compiling, would otherwise slow down the system that is measured next.
     */
    public static void awaitQuiet(Cluster cluster) throws InterruptedException {
        for (int look = 0; look < MAX_LOOKS; look++) {
            double before = seconds(cluster.cpu()) + ofThisProcess();
            Thread.sleep(LOOK.toMillis());
            if (seconds(cluster.cpu()) + ofThisProcess() - before < QUIET_CORES * seconds(LOOK)) {
                return;
            }
        }
    }

    private static double ofThisProcess() {
        return seconds(ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO));
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }

    private static double machine() {
        try {
            String[] columns = Files.readAllLines(MACHINE).get(0).split(" +", -1);
            return Arrays.stream(BUSY)
                            .mapToLong(column -> Long.parseLong(columns[column]))
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException("the CPU time can only be measured on Linux", e);
        }
    }

    /** The compilers' part in the CPU time of servers and clients. */
    public double compilingPercent() {
        return servers + clients > 0 ? 100 * (compilers + clientCompilers) / (servers + clients) : 0;
    }

    /** Returns this usage for clients in another process, which has used {@code cpuSeconds}. */
    public Usage withClients(double cpuSeconds) {
        return new Usage(seconds, servers, compilers, cpuSeconds, 0, others - cpuSeconds, profile);
    }

    /** What was used since {@code earlier}. */
    public Usage since(Usage earlier) {
        return new Usage(
                seconds - earlier.seconds,
                servers - earlier.servers,
                Math.max(0, compilers - earlier.compilers),
                clients - earlier.clients,
                clientCompilers - earlier.clientCompilers,
                others - earlier.others,
                profile.since(earlier.profile));
    }
}
