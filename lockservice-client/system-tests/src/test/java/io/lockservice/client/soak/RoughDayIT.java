package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.languages.PrintedProxy;
import io.lockservice.junit.Terminal;
import io.lockservice.process.LoopDisk;
import io.lockservice.process.Needs;
import io.lockservice.process.Programs;
import io.lockservice.process.Release;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a {@link RoughDay}. Its packet filters and mounts must not outlast it, so it has a process with namespaces of its own. Needs
 * root.
 *
 * <p>{@code day.steps} and {@code day.previous} work as in {@link OrdinaryDayIT}. {@code day.holders} sets the programs of each language
 * on each way, and {@code day.outageMs} the length of the outage, as in {@code .ci/test RoughDayIT -Dday.steps=outage -Dday.holders=1}.
 */
@Tag("rough")
@Needs(LINUX)
class RoughDayIT {
    /** The printed proxies are for a cell without TLS, and nginx sends this host name. */
    private static final String SETTINGS = "http: {allowedHosts: [cell]}";

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void noHolderLosesItsLock() throws Exception {
        if (Deployment.RUNS_PREVIOUS) {
            // That build may need the network.
            Release.PREVIOUS.withServerBuilt();
        }
        List<String> properties = System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("day."))
                .map(name -> "-D" + name + "=" + System.getProperty(name))
                .toList();
        List<String> command = new ArrayList<>(
                List.of("unshare", "--net", "--mount", "sh", "-c", "ip link set lo up && exec \"$@\"", "-"));
        command.addAll(Programs.java(RoughDayIT.class, System.getProperty("java.class.path"), properties));
        Process day = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = day.inputReader()) {
            output.lines().forEach(Terminal::println);
            assertEquals(0, day.waitFor(), "the day has failed; its last lines say why");
        } finally {
            Programs.kill(day);
        }
    }

    public static void main(String[] arguments) {
        int status = 0;
        try {
            run();
        } catch (Exception | AssertionError failure) {
            System.getLogger(RoughDayIT.class.getName()).log(System.Logger.Level.ERROR, "the day has failed", failure);
            status = 1;
        }
        // Threads of the fleet would keep this process alive.
        System.exit(status);
    }

    private static void run() throws Exception {
        Path directory = Deployment.newDirectory();
        List<AutoCloseable> opened = new ArrayList<>();
        try (SoakCell cell = new SoakCell(directory, Deployment.jvmOptions(directory), SETTINGS, false)) {
            for (int id : cell.members) {
                opened.add(new LoopDisk(cell.processes.data(id), 2_048));
            }
            Deployment.start(cell);
            List<Program.Way> ways = new ArrayList<>(List.of(new Program.Way(cell.urls(), null)));
            for (PrintedProxy each : PrintedProxy.values()) {
                PrintedProxy.Running proxy = each.start(cell.processes, directory);
                opened.add(proxy);
                ways.add(new Program.Way(proxy.url(), each));
            }
            int size = ways.size() * Integer.getInteger("day.holders", 3);
            Map<Kind, Integer> placed = new EnumMap<>(Kind.class);
            try (Fleet fleet = new Fleet(
                    cell,
                    kind -> kind == Kind.HTTP ? 0 : size,
                    (kind, number) -> ways.get(placed.merge(kind, 1, Integer::sum) % ways.size()))) {
                new RoughDay(cell, fleet, ways).run(System.getProperty("day.steps", RoughDay.STEPS));
            }
            cell.assertNoErrorLogged();
        } finally {
            for (AutoCloseable each : opened) {
                each.close();
            }
        }
    }
}
