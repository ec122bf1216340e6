package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.Operation;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an ordinary bad day does to the holders, waiters, leaders, watches and registrations of all five clients. */
@Tag("clients")
@Needs(LINUX)
class SurroundingsTest {
    private static final List<Language> ALL =
            List.of(Language.PYTHON, Language.GO, Language.NODE, Language.JAVA, Language.LOCKCTL);
    private static final Duration DEFAULT_LEASE = Duration.ofSeconds(12);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PATIENT = Duration.ofSeconds(60);

    /** Ten losses are all pairs of five replicas. Each client has a holder and a leader, and the rest are further holders. */
    private static final int LOSSES = Integer.getInteger("sites.losses", 2);

    private static final int HOLDERS = Integer.getInteger("sites.holders", 1);

    private static CellProcesses replica;
    private static SecuredAccess secured;

    @TempDir
    Path directory;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        replica = new CellProcesses(directory, "-XX:+UseSerialGC");
        secured = new SecuredAccess(replica, directory);
        replica.start(1);
        secured.awaitReplica();
    }

    @AfterAll
    static void stop() {
        replica.close();
    }

    private Team team(List<Language> languages, Duration lease, Duration timeout, Map<String, String> variables)
            throws Exception {
        return new Team(languages, new Driver.Settings(lease, timeout, variables), secured.observer(), directory);
    }

    @Test
    void nothingIsLostWhileAnyTwoOfFiveReplicasAreSilent() throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.members(5);
            IntStream.rangeClosed(1, 5).forEach(cell::start);
            awaitTwoSpares(cell);
            String[] urls = IntStream.rangeClosed(1, 5)
                    .mapToObj(id -> cell.uri(id, "").toString())
                    .toArray(String[]::new);
            Driver.Settings defaults = new Driver.Settings(
                    DEFAULT_LEASE, DEFAULT_TIMEOUT, Map.of("LOCKSERVICE_CELL", String.join(",", urls)));
            try (Team team = new Team(ALL, defaults, ClientOptions.of(urls), directory)) {
                team.begin(true);
                team.drivers.each(driver -> {
                    for (int i = 1; i < HOLDERS; i++) {
                        team.work(driver, "further-" + i, true);
                        team.awaitWork(driver, "further-" + i);
                    }
                });
                for (int loss = 0; loss < LOSSES; loss++) {
                    int first = 1 + loss % 5;
                    loseSite(cell, team, first, 1 + (first + loss / 5 % 2) % 5);
                }
                team.assertUndisturbedToTheEnd();
            }
        }
    }

    private static void awaitTwoSpares(CellProcesses cell) throws InterruptedException {
        cell.awaitCell(status -> status.path("faultTolerance").asInt() == 2);
    }

    /** The first of the two leads. Frozen processes answer nothing, and refuse nothing. */
    private static void loseSite(CellProcesses cell, Team team, int first, int second) throws Exception {
        if (cell.awaitLeader(0) != first) {
            team.send(Operation.post("/v1/cell/leader").json(JsonObject.of("replica", first)));
        }
        cell.awaitCell(status -> status.path("leader").asInt() == first
                && status.path("faultTolerance").asInt() == 2);
        cell.signal(first, "STOP");
        cell.signal(second, "STOP");
        try {
            team.outlast(DEFAULT_LEASE);
            team.drivers.each(driver ->
                    assertTrue(driver.ask("read", team.name(driver, "file")).matches("(first|change).*")));
            team.assertWatchesWork();
            team.assertNothingLost();
        } finally {
            cell.signal(first, "CONT");
            cell.signal(second, "CONT");
        }
        awaitTwoSpares(cell);
    }

    @Test
    void allWorksOnASlowLineWithinTheUsersTimeout() throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC");
                Balancer line = new Balancer(cell.urls()[0])) {
            OperatedCell.configureHiddenReplica(cell);
            cell.start(1);
            line.delayReplies(Duration.ofMillis(3_500));
            Duration lease = Duration.ofSeconds(24);
            Driver.Settings settings =
                    new Driver.Settings(lease, Duration.ofSeconds(25), Map.of("LOCKSERVICE_CELL", line.url()));
            try (Team team = new Team(ALL, settings, ClientOptions.of(cell.urls()[0]), directory)) {
                team.begin(true);
                team.outlast(lease);
                team.assertUndisturbedToTheEnd();
            }
        }
    }

    @Test
    void nothingIsLostWhenACertificateIsReplaced() throws Exception {
        try (Team team = team(ALL, DEFAULT_LEASE, DEFAULT_TIMEOUT, secured.withCertificate())) {
            team.begin(true);
            secured.replaceCertificate();
            team.outlast(DEFAULT_LEASE);
            team.assertUndisturbedToTheEnd();
        }
    }

    @Test
    void nothingIsLostWhileTokensAreRenewed() throws Exception {
        ScheduledExecutorService issuer = Executors.newSingleThreadScheduledExecutor();
        Runnable renewal = () -> assertDoesNotThrow(() -> secured.issueToken(DEFAULT_LEASE));
        renewal.run();
        var renewals = issuer.scheduleWithFixedDelay(renewal, 1, 1, TimeUnit.SECONDS);
        try (Team team = team(ALL, DEFAULT_LEASE, DEFAULT_TIMEOUT, secured.withTokenFile())) {
            team.begin(true);
            // First the tokens end with which the programs began, and then the leases that those have renewed.
            team.outlast(DEFAULT_LEASE.multipliedBy(2));
            team.assertUndisturbedToTheEnd();
            assertTrue(renewals.cancel(false));
        } finally {
            issuer.shutdownNow();
        }
    }

    @Test
    void afterAPauseABlockFailsAndAllElseComesBack() throws Exception {
        try (Team team = team(ALL, DEFAULT_LEASE, PATIENT, secured.withCertificate())) {
            team.begin(false);
            team.drivers.each(driver -> {
                driver.signal("STOP");
                until("all is gone", () -> team.sessionsOf(driver).equals(List.of("", "", "", "")));
                driver.signal("CONT");
                // The lease is over, so lockctl may kill its command before that can print anything.
                String killed = "lockctl: the lock .*/election may be lost, so the command was stopped(.*)";
                driver.await(driver.language == Language.LOCKCTL ? killed : "stopped (\\d+)", 0);
                driver.await("leads (\\d+)", 1);
                until(
                        "the others are back",
                        () -> !team.sessionsOf(driver).subList(1, 4).contains(""));
            });
            team.assertWatchesWork();
            team.assertWaitersGetTheirLocks();
            team.drivers.each(driver -> assertEquals(
                    List.of("error lock-lost", "ok"),
                    driver.results("work").stream().sorted().toList()));
        }
    }

    @ParameterizedTest
    @EnumSource(
            names = {"ASYNCIO", "LOCKCTL"},
            mode = EnumSource.Mode.EXCLUDE)
    void manyLocksOverTlsTakeFewConnections(Language language) throws Exception {
        try (Balancer counter = new Balancer(secured.url())) {
            Map<String, String> variables = new HashMap<>(secured.withCertificate());
            variables.put("LOCKSERVICE_CELL", counter.url().replace("http:", "https:"));
            // With the default lease, the renewals alone would take half a core.
            Duration lease = DEFAULT_LEASE.multipliedBy(4);
            try (Team team = team(List.of(language), lease, PATIENT, variables)) {
                Driver driver = team.drivers.all().get(0);
                assertEquals("ok", driver.ask("cycle", team.name(driver, "in-turn"), "100"));
                assertTrue(counter.accepted() <= 3, () -> counter.accepted() + " connections");

                assertEquals("ok", driver.ask("many", team.name(driver, "lock-"), "1000"), driver::toString);
                team.outlast(lease);
                assertEquals(List.of(), driver.program.all("^(lost)"), driver::toString);
                assertNotEquals("", team.holder(driver, "lock-999"));
                assertTrue(counter.accepted() <= 15, () -> counter.accepted() + " connections");
            }
        }
    }
}
