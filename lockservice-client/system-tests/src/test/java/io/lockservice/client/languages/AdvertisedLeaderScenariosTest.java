package io.lockservice.client.languages;

import static io.lockservice.client.testkit.LockServiceCell.await;
import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the candidates of every library give their instance the leader's tag. */
@Tag("long")
@Needs(LINUX)
class AdvertisedLeaderScenariosTest {
    private static LockServiceCell cell;
    private static LockServiceClient operator;
    private static Drivers drivers;

    private final Path directory;

    AdvertisedLeaderScenariosTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    static void start() throws Exception {
        cell = LockServiceCell.builder().replicas(1).start();
        operator = cell.client();
        drivers = new Drivers(
                Language.LIBRARY_STYLES,
                new Driver.Settings(
                        Duration.ofMinutes(10), Duration.ofMinutes(1), Map.of("LOCKSERVICE_CELL", cell.urls()[0])));
    }

    @AfterAll
    static void stop() {
        drivers.close();
        cell.close();
    }

    private Part advertise(Driver driver, String election, String instance) throws IOException {
        return Part.start(driver, directory, "advertise", "/ls/local/" + election, instance);
    }

    private static JsonNode send(Operation operation) {
        return await(operator.execute(operation)).json();
    }

    private static List<String> tagged(String service, String tag) {
        return send(Operation.get("/v1/services/" + service + "?tag=" + tag))
                .get("instances")
                .valueStream()
                .map(each -> each.get("id").asText())
                .toList();
    }

    @Test
    void theTagMovesWithTheLockAndIsThereBeforeTheCallback() throws Exception {
        List<Part> candidates = new ArrayList<>();
        for (Driver each : drivers.all()) {
            assertEquals("ok", each.ask("register", "shop", each.language.toString()));
            candidates.add(advertise(each, "shop", "-"));
            candidates.getFirst().awaitWorkAfter(0);
            until(
                    "it waits",
                    () -> send(Operation.get("/v1/locks/ls/local/shop"))
                                    .get("waiters")
                                    .size()
                            == candidates.size() - 1);
        }
        for (Part each : candidates) {
            each.awaitWorkAfter(0);
            assertEquals(List.of(each.driver().language.toString()), tagged("shop", "leader"));
            each.order("- return");
            assertEquals("ok", each.awaitResult());
        }
        until("no instance has the tag", () -> tagged("shop", "leader").isEmpty());
    }

    @Test
    void eachLeadershipTagsTheNamedInstanceAgain() throws Exception {
        drivers.each(driver -> {
            String service = "db-" + driver.language;
            Part candidate = advertise(driver, service, service + "/first,primary");
            candidate.awaitWorkAfter(0);
            assertEquals("ok", driver.ask("register", service, "first"));
            assertEquals(List.of("first"), tagged(service, "primary"));
            assertEquals(List.of(), tagged(service, "leader"));

            long lost = candidate.token();
            send(Operation.delete("/v1/locks" + candidate.name() + "?force=true"));
            assertEquals(List.of(), tagged(service, "primary"));
            candidate.awaitTold();
            candidate.order("- return");
            candidate.awaitWorkAfter(lost);
            assertEquals(List.of("first"), tagged(service, "primary"));
        });
    }

    @Test
    void aRejectionEndsEvenACandidacyThatRetries() throws Exception {
        advertise(drivers.all().getFirst(), "owner", "taken/first").awaitWorkAfter(0);
        drivers.each(driver -> {
            Part candidate = advertise(driver, "rejected-" + driver.language, "taken/second");
            assertEquals("error node-exists", candidate.awaitResult());
            assertEquals(List.of(), candidate.tokens());
            driver.askUntil("-"::equals, "leader", candidate.name());
        });
    }
}
