package io.lockservice.client.soak;

import static io.lockservice.process.Capability.LINUX;

import io.lockservice.process.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs an {@link OrdinaryDay}. {@code docs/changing/testing.md} explains the properties. */
@Tag("day")
@Needs(LINUX)
class OrdinaryDayIT {
    private static final String DEPLOYED_TLS = "tls: {http: true, engine: boringssl, ciphers: forward-secret}";

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void nobodyGetsAnErrorNoLockIsLostAndNoAlertFires() throws Exception {
        boolean hasObserver =
                Deployment.RELEASE == null && Boolean.parseBoolean(System.getProperty("day.observer", "true"));
        Duration pace = Duration.ofSeconds(Integer.getInteger("day.seconds", 50));
        Path directory = Deployment.newDirectory();
        try (SoakCell cell = new SoakCell(directory, Deployment.jvmOptions(directory), DEPLOYED_TLS, hasObserver)) {
            Deployment.start(cell);
            try (Prometheus prometheus = new Prometheus(cell);
                    Fleet fleet = new Fleet(
                            cell, OrdinaryDayIT::size, (kind, number) -> OrdinaryDay.wayOf(cell, kind, number))) {
                new OrdinaryDay(cell, fleet, prometheus, pace, Integer.getInteger("day.cpuPercent", 15))
                        .run(System.getProperty("day.steps", OrdinaryDay.STEPS));
            }
            cell.assertNoErrorLogged();
        }
    }

    /** The whole fleet and its cell can use up two cores at rest, which leaves nothing for the steps. */
    private static int size(Kind kind) {
        int halves = Deployment.CORES >= 4 ? 2 : 1;
        return kind == Kind.GO
                ? Integer.getInteger("day.go", 100 * halves)
                : Integer.getInteger("day." + kind, Integer.getInteger("day.others", 12 * halves));
    }
}
