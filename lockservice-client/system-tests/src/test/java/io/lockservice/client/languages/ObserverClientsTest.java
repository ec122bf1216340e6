package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.calls.ApiCall;
import io.lockservice.client.calls.CellApi;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The clients of all languages return to their observer, or to their own voter. {@code MembersTest} has more cases for Java. */
@Tag("clients")
@Needs(LINUX)
@Timeout(600)
class ObserverClientsTest {
    private static final int VOTER = 1;
    private static final int OBSERVER = 2;

    /** Each replica answers this by itself, with its id. */
    private static final String WHERE = "/v1/cell?consistency=stale";

    private final List<Driver> all = new ArrayList<>();

    @AfterEach
    void stop() {
        all.forEach(Driver::close);
    }

    @Test
    void clientsStayWhereTheyWereSentAndKeepTheirLocksInAMove(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.members(2);
            cell.observer(OBSERVER);
            cell.start(VOTER);
            cell.start(OBSERVER);
            cell.awaitAnswer(OBSERVER);
            String voter = cell.uri(VOTER, "").toString();
            String observer = cell.uri(OBSERVER, "").toString();
            // The cell does not know this name, just as it does not know that of a proxy.
            List<Driver> far = holders(observer.replace("127.0.0.1", "localhost") + "," + voter);
            List<Driver> central = holders(voter);
            awaitAt(OBSERVER, far);
            Drivers.each(far, driver -> driver.send("watch", "/ls/local/setting"));

            cell.kill(OBSERVER);
            awaitAt(VOTER, far);
            cell.start(OBSERVER);
            awaitAt(OBSERVER, far);

            cell.kill(VOTER);
            Drivers.each(central, driver -> assertEquals("error unavailable", driver.ask("get", WHERE)));
            awaitAt(OBSERVER, far);
            cell.start(VOTER);
            awaitAt(VOTER, central);

            change(observer, CellApi.promoteReplica(OBSERVER));
            change(observer, CellApi.demoteReplica(VOTER));
            // A client that has just had an outage takes up to 20 s to ask for the members again.
            Drivers.each(all, ScenariosTest::awaitRenewal);
            Drivers.each(all, ScenariosTest::awaitRenewal);
            change(observer, CellApi.removeReplica(VOTER, false));
            cell.awaitExit(VOTER);
            awaitAt(OBSERVER, all);
            Drivers.each(all, driver -> {
                ScenariosTest.awaitRenewal(driver);
                assertTrue(driver.ask("fenced", "/ls/local/fenced").matches("\\d+ .*"));
                assertEquals(List.of(), driver.program.all("^(lost)"));
            });
            central.get(0).ask("write", "/ls/local/setting", "moved");
            Drivers.each(far, driver -> driver.awaitLine("seen moved"));
        }
    }

    @Test
    void clientsWithoutDiscoveryReturnToTheirOwnVoter(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.startAll();
            cell.awaitAllReady();
            for (Language each : Language.LIBRARIES) {
                holder(each, each.driver(each.sources()), Map.of("LOCKSERVICE_CELL", String.join(",", cell.urls())));
            }
            awaitAt(1, all);

            cell.kill(1);
            awaitAt(2, all);
            cell.start(1);
            awaitAt(1, all);

            cell.signal(1, "STOP");
            awaitAt(2, all);
            Drivers.each(all, ScenariosTest::awaitRenewal);
            cell.signal(1, "CONT");
            awaitAt(1, all);
            Drivers.each(all, driver -> assertEquals(List.of(), driver.program.all("^(lost)")));
        }
    }

    @Test
    void aRestartDoesNotPileClientsOntoTheOtherVoters(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.members(4);
            cell.observer(4);
            List.of(1, 2, 3, 4).forEach(cell::start);
            cell.awaitAnswer(4);
            for (Language each : Language.SMALL) {
                holder(each, each.driver(each.sources()), cell.uri(1, "") + "," + cell.uri(2, ""));
            }
            cell.kill(1);
            Drivers.each(all, driver -> driver.askUntil(status -> !status.startsWith("error"), "get", WHERE));
            cell.start(1);
            awaitAt(1, all);
        }
    }

    private List<Driver> holders(String urls) throws Exception {
        List<Driver> some = new ArrayList<>();
        for (Language each : Language.LIBRARIES) {
            some.add(holder(each, each.driver(each.sources()), urls));
        }
        return some;
    }

    private Driver holder(Language language, List<String> command, String urls) throws Exception {
        return holder(language, command, Map.of("LOCKSERVICE_CELL", urls, "DRIVER_DISCOVERS", "1"));
    }

    private Driver holder(Language language, List<String> command, Map<String, String> variables) throws Exception {
        Driver driver = new Driver(
                language, command, new Driver.Settings(Duration.ofMinutes(1), Duration.ofSeconds(10), variables));
        all.add(driver);
        driver.askUntil(token -> token.matches("\\d+"), "lock", "/ls/local/lock-" + all.size());
        return driver;
    }

    private static void awaitAt(int replica, List<Driver> some) throws InterruptedException {
        Drivers.each(
                some,
                driver -> driver.askUntil(
                        status -> status.contains("\"replica\":" + replica + ",\"version\""), "get", WHERE));
    }

    /** The cell refuses while it finishes the last change. */
    private static void change(String url, ApiCall<?> call) {
        try (LockServiceClient operator = LockServiceClient.connect(ClientOptions.of(url))) {
            until(
                    "the cell accepts the change",
                    () -> result(operator.call(call).future().map(true).otherwise(false)));
        }
    }
}
