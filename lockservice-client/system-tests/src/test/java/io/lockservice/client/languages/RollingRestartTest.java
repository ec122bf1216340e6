package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No program notices a rolling restart. A replica may drain for ten minutes here, so its exit shows that all clients have left. */
@Tag("long")
@Needs(LINUX)
class RollingRestartTest {
    private static final String SETTING = "/ls/local/setting";

    @Test
    @Timeout(600)
    void clientsLeaveEachReplicaWithoutAnErrorOrAWarning(@TempDir Path directory) throws Exception {
        List<Driver> all = new ArrayList<>();
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.configure("shutdown: {drainMs: 600000}\nhttp: {allowedHosts: [cell]}");
            cell.startAll();
            cell.awaitAllReady();
            try (PrintedProxy.Running proxy = PrintedProxy.NGINX.start(cell, directory);
                    Drivers direct = drivers(String.join(",", cell.urls()), "1");
                    Drivers behindProxy = drivers(proxy.url(), "")) {
                all.addAll(direct.all());
                all.addAll(behindProxy.all());
                Driver writer = all.get(0);
                writer.ask("write", SETTING, "0");
                Drivers.each(all, driver -> {
                    driver.ask("lock", "/ls/local/own-" + all.indexOf(driver));
                    driver.send("watch", SETTING);
                    driver.awaitLine("seen 0");
                });
                // Each program also waits throughout for the lock of the next program.
                Drivers.each(
                        all,
                        driver -> driver.send(
                                "lock", "/ls/local/own-" + (all.indexOf(driver) + 1) % all.size(), "600000"));
                for (int id : CellProcesses.ALL) {
                    cell.awaitCell(status -> status.path("faultTolerance").asInt() == 1);
                    cell.signal(id, "TERM");
                    cell.awaitExit(id);
                    writer.ask("write", SETTING, Integer.toString(id));
                    Drivers.each(all, driver -> driver.awaitLine("seen " + id));
                    cell.start(id);
                    cell.awaitAllReady();
                }
                Drivers.each(all, driver -> {
                    ScenariosTest.awaitRenewal(driver);
                    assertThat(driver.program.all("^seen (.*)"))
                            .isEqualTo(IntStream.rangeClosed(0, 3)
                                    .mapToObj(Integer::toString)
                                    .toList());
                    // Netty warns on a machine without a network card.
                    assertThat(driver.program.all("(?i)(^lost|error|warning(?!.*hardware address)|lockservice: .*)"))
                            .isEmpty();
                });
            }
        }
    }

    private static Drivers drivers(String urls, String discovers) throws Exception {
        Map<String, String> variables = Map.of("LOCKSERVICE_CELL", urls, "DRIVER_DISCOVERS", discovers);
        return new Drivers(new Driver.Settings(Duration.ofSeconds(30), Duration.ofSeconds(30), variables));
    }
}
