package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.junit.Terminal;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.process.Release;
import java.io.BufferedReader;
import java.io.File;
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

/** Runs an {@link OrdinaryDay}. With {@code -Dday.release=VERSION} the replicas run that release, without an observer. */
@Tag("day")
@Needs(LINUX)
class OrdinaryDayIT {
    private static final Path JAR = Path.of("../lockservice-server/target/lockservice-server.jar");

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nobodyGetsAnErrorNoLockIsLostAndNoAlertFires() throws Exception {
        // The fleet gets a JVM with the jar's BoringSSL. Java's TLS would take more of the machine than the replicas.
        List<String> command = Programs.java(
                OrdinaryDayIT.class,
                System.getProperty("java.class.path") + File.pathSeparator + JAR,
                List.of("-XX:+UseSerialGC", "-Xmn100m"));
        command.addAll(List.of(System.getProperty("day.quietSeconds", "150"), System.getProperty("day.release", "")));
        Process day = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = day.inputReader()) {
            output.lines().forEach(Terminal::println);
            assertEquals(0, day.waitFor(), "the day has failed; see its output");
        } finally {
            day.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "day-");
        System.out.println("The logs are in " + directory);
        try (SoakCell cell = new SoakCell(directory, optionsOfPackages(directory), "", arguments[1].isEmpty())) {
            cell.processes.useJar(JAR);
            // Linux divides CPU time among sessions first, so the fleet's many threads cannot starve a replica.
            cell.processes.startThrough("setpriv", "--pdeathsig", "KILL", "setsid");
            if (!arguments[1].isEmpty()) {
                cell.processes.useRelease(Release.of(Integer.parseInt(arguments[1])));
            }
            cell.members.forEach(cell.processes::start);
            cell.awaitReady();
            try (Prometheus prometheus = new Prometheus(cell);
                    Fleet fleet = new Fleet(cell)) {
                new OrdinaryDay(cell, fleet).run(Duration.ofSeconds(Long.parseLong(arguments[0])));
                prometheus.assertNoAlertHasFired();
            }
            cell.assertNoErrorLogged();
        }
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
        List<String> options = new ArrayList<>(List.of("-XX:TieredStopAtLevel=4", "-Xmx" + heapMiB + "m"));
        options.addAll(List.of(line.substring(0, line.indexOf(" -jar ")).split(" ", -1)));
        return options;
    }
}
