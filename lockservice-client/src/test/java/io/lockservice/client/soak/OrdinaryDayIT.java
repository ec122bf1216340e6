package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;

import io.lockservice.junit.Terminal;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.process.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs an {@link OrdinaryDay}. {@code docs/changing/testing.md} explains the properties. */
@Tag("day")
@Needs(LINUX)
class OrdinaryDayIT {
    private static final Path JAR = Path.of("../lockservice-server/target/lockservice-server.jar");
    private static final String DEPLOYED_TLS = "tls: {http: true, engine: boringssl, ciphers: forward-secret}";

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nobodyGetsAnErrorNoLockIsLostAndNoAlertFires() throws Exception {
        Integer release = Integer.getInteger("day.release");
        boolean hasObserver = release == null && Boolean.parseBoolean(System.getProperty("day.observer", "true"));
        Duration pace = Duration.ofSeconds(Integer.getInteger("day.seconds", 50));
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "day-");
        Terminal.println("The logs are in " + directory);
        try (SoakCell cell = new SoakCell(directory, optionsOfPackages(directory), DEPLOYED_TLS, hasObserver)) {
            cell.processes.useJar(JAR);
            // Linux divides CPU time among sessions first, so the fleet's many threads cannot starve a replica.
            cell.processes.startThrough("setpriv", "--pdeathsig", "KILL", "setsid");
            if (release != null) {
                cell.processes.useRelease(Release.of(release));
            }
            cell.members.forEach(cell.processes::start);
            cell.awaitReady();
            try (Prometheus prometheus = new Prometheus(cell);
                    Fleet fleet = new Fleet(cell, OrdinaryDayIT::size)) {
                new OrdinaryDay(cell, fleet, prometheus, pace, Integer.getInteger("day.cpuPercent", 15))
                        .run(System.getProperty("day.steps", OrdinaryDay.STEPS));
            }
            cell.assertNoErrorLogged();
        }
    }

    private static int size(Kind kind) {
        return kind == Kind.GO
                ? Integer.getInteger("day.go", 200)
                : Integer.getInteger("day." + kind, Integer.getInteger("day.others", 24));
    }

    /** The chart's heap, and the options that the packages' launcher gives to Java. Here the launcher runs {@code echo} as its Java. */
    private static List<String> optionsOfPackages(Path directory) throws Exception {
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("bin")).resolve("java"), Programs.require("echo", "coreutils"));
        String line = Programs.run(
                        List.of("env", "JAVA_HOME=" + directory, "../config/packages/bin/lockservice-server"))
                .output();
        String heapMiB = Pattern.compile("(?m)^heapMiB: (\\d+)")
                .matcher(Files.readString(Path.of("../config/packages/chart/values.yaml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        List<String> options = new ArrayList<>(List.of("-Xmx" + heapMiB + "m"));
        // With fewer cores, the optimising compilers of four replicas would take half of the CPU time for most of the
        // day.
        boolean isLarge = Integer.getInteger("day.cores", Runtime.getRuntime().availableProcessors()) >= 8;
        options.add(isLarge ? "-XX:TieredStopAtLevel=4" : CellProcesses.WITHOUT_SOCKET_LOOPS);
        options.addAll(List.of(line.substring(0, line.indexOf(" -jar ")).split(" ", -1)));
        return options;
    }
}
