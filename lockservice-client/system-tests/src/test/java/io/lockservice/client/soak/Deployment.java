package io.lockservice.client.soak;

import io.lockservice.junit.Terminal;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Programs;
import io.lockservice.process.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Runs the replicas of a day as the packages do. */
final class Deployment {
    /** Whether the replicas run the previous release instead of the current code. */
    static final boolean RUNS_PREVIOUS = Boolean.getBoolean("day.previous");

    static final int CORES =
            Integer.getInteger("day.cores", Runtime.getRuntime().availableProcessors());

    private static final Path JAR = Path.of("../../lockservice-server/target/lockservice-server.jar");

    private Deployment() {}

    static Path newDirectory() throws IOException {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "day-");
        Terminal.println("The logs are in " + directory);
        return directory;
    }

    static void start(SoakCell cell) throws Exception {
        cell.processes.useJar(JAR);
        // Linux divides CPU time among sessions first, so the fleet's many threads cannot starve a replica.
        cell.processes.startThrough("setpriv", "--pdeathsig", "KILL", "setsid");
        if (RUNS_PREVIOUS) {
            cell.processes.useRelease(Release.PREVIOUS);
        }
        cell.members.forEach(cell.processes::start);
        cell.awaitReady();
    }

    /** The chart's heap, and the options that the packages' launcher gives to Java. Here the launcher runs {@code echo} as its Java. */
    static List<String> jvmOptions(Path directory) throws Exception {
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("bin")).resolve("java"), Programs.require("echo", "coreutils"));
        String line = Programs.run(
                        List.of("env", "JAVA_HOME=" + directory, "../../config/packages/bin/lockservice-server"))
                .output();
        String heapMiB = Pattern.compile("(?m)^heapMiB: (\\d+)")
                .matcher(Files.readString(Path.of("../../config/packages/chart/values.yaml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        List<String> options = new ArrayList<>(List.of("-Xmx" + heapMiB + "m"));
        // With fewer cores, the optimising compilers of four replicas would take half of the CPU time for most of the
        // day.
        boolean isLarge = CORES >= 8;
        options.add(isLarge ? "-XX:TieredStopAtLevel=4" : CellProcesses.WITHOUT_SOCKET_LOOPS);
        options.addAll(List.of(line.substring(0, line.indexOf(" -jar ")).split(" ", -1)));
        return options;
    }
}
