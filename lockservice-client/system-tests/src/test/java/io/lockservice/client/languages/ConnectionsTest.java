package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many connections and attempts Python, Go and Node need, and how they get past a bad connection. */
@Tag("long")
@Needs(LINUX)
class ConnectionsTest {
    private static final String SMALL = "io.lockservice.client.languages.Language#SMALL";
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private static CellProcesses cell;
    private static int tests;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cell = new CellProcesses(directory, "-XX:+UseSerialGC");
        cell.startAll();
        cell.awaitAllReady();
        cell.awaitCell(status -> status.hasNonNull("id"));
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    @BeforeEach
    void count() {
        tests++;
    }

    private static String name(Driver driver, String leaf) {
        return "/ls/local/" + tests + "/" + driver.language + "/" + leaf;
    }

    private static Driver.Settings settings(String urls, Duration lease, boolean usesChannel) {
        return new Driver.Settings(
                lease, PATIENT, Map.of("LOCKSERVICE_CELL", urls, "DRIVER_HTTP", usesChannel ? "" : "1"));
    }

    private static Driver.Settings withTimeout(String urls, int seconds, boolean usesChannel) {
        return new Driver.Settings(
                LONG,
                Duration.ofSeconds(seconds),
                settings(urls, LONG, usesChannel).variables());
    }

    private static int further(Driver driver) throws Exception {
        return Integer.parseInt(driver.ask("further"));
    }

    private static void askAtOnce(Driver driver, int count, String... words) throws IOException {
        int earlier = driver.results(words[0]).size();
        for (int i = 0; i < count; i++) {
            driver.send(words);
        }
        driver.awaitResult(words[0], earlier + count - 1);
        assertEquals(List.of(), driver.program.all("(: error .*)"));
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void oneConnectionCarriesAWholeProgramAndManyWindows(Language language) throws Exception {
        try (Balancer line = new Balancer(cell.urls()[0]);
                Driver driver = new Driver(language, language.sources(), settings(line.url(), LONG, true))) {
            assertEquals("ok", driver.ask("register", "one-connection", language.toString()));
            driver.send("elect", name(driver, "election"));
            driver.await("leads (\\d+)", 0);
            for (int i = 0; i < 3; i++) {
                driver.send("watch", name(driver, "setting-" + i));
                driver.await("(seen -)", i);
            }
            String content = "ü".repeat(1_000);
            for (int i = 0; i < 120; i++) {
                String version = driver.ask("write", name(driver, "file"), content);
                assertEquals(content + " " + version, driver.ask("read", name(driver, "file")));
            }
            // On a busy machine, a late answer may cost a second connection.
            assertTrue(line.accepted() <= Math.min(4, 1 + further(driver)), () -> line.accepted() + " connections");
        }
    }

    @Test
    void largeFilesAndOtherRoutesWorkBesideTheChannel() throws Exception {
        try (Drivers drivers = new Drivers(Language.SMALL, settings(cell.urls()[0], LONG, true))) {
            drivers.each(driver -> {
                String content = "0123456789".repeat(25_000);
                String version = driver.ask("write", name(driver, "file"), content);
                askAtOnce(driver, 3, "read", name(driver, "file"));
                assertEquals(Collections.nCopies(3, content + " " + version), driver.results("read"));
                assertEquals("{\"live\":true}", driver.ask("get", "/health/live"));
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHolderGetsPastConnectionsThatHaveGoneSilent(boolean usesChannel) throws Exception {
        try (Balancer line = new Balancer(cell.urls());
                Drivers drivers =
                        new Drivers(Language.SMALL, settings(line.url(), Duration.ofSeconds(12), usesChannel))) {
            drivers.each(driver -> driver.ask("lock", name(driver, "lock")));
            line.dropReplies();
            drivers.each(ScenariosTest::awaitRenewal);
            line.dropReplies();
            drivers.each(driver -> {
                String version = driver.ask("write", name(driver, "file"), "once", "-");
                assertTrue(version.endsWith(".1\""), version);
                ScenariosTest.awaitRenewal(driver);
                assertEquals(List.of(), driver.program.all("^(lost)"));
            });
        }
    }

    /** The grant arrives with a keep-alive, which waits for 20 s at the cell. So only the write can notice the silence in time. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void aWaiterFollowsTheCallThatHasLeftASilentReplica(Language language) throws Exception {
        try (Balancer first = new Balancer(cell.urls()[0]);
                Driver holder = new Driver(language, language.sources(), settings(cell.urls()[1], LONG, true));
                Driver waiter = new Driver(
                        language, language.sources(), settings(first.url() + "," + cell.urls()[1], LONG, true))) {
            String lock = name(holder, "lock");
            holder.ask("lock", lock);
            waiter.send("lock", lock);
            waiter.askUntil(state -> state.contains("\"waiters\":[{"), "get", "/v1/locks" + lock);
            first.silence();
            waiter.ask("write", name(waiter, "file"), "moved");
            holder.ask("release");
            String token = assertTimeout(Duration.ofSeconds(15), () -> waiter.awaitResult("lock", 0));
            assertTrue(token.matches("\\d+"), token);
        }
    }

    /** The first address rejects one read. The keep-alives of ten locks wait there for 20 s, and must stay. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void oneRejectionMovesNoWaitingCall(Language language) throws Exception {
        try (Relay relay = new Relay(cell.urls()[0]);
                Driver driver = new Driver(
                        language, language.sources(), settings(relay.urls() + "," + cell.urls()[1], LONG, false))) {
            assertEquals("ok", driver.ask("many", name(driver, "lock-"), "10"));
            int earlier = further(driver);
            relay.set(Relay.Fault.OVERLOADED_READS);
            driver.ask("get", "/v1/whoami");
            driver.ask("get", "/v1/whoami");
            assertTrue(further(driver) - earlier <= 4, driver::toString);
        }
    }

    @Test
    void rejectedCallsBackOffUntilTheirDeadline() throws Exception {
        whileAllCallsGet("overloaded", Duration.ofSeconds(10), driver -> {
            for (int i = 0; i < 20; i++) {
                driver.send("get", "/v1/whoami");
            }
            assertEquals("error unavailable", driver.awaitResult("get", 19));
            // Three pauses of at least 2.5 s fit, and the last attempt. The first few pauses are shorter.
            assertTrue(further(driver) <= 20 * 4 + 5, driver::toString);
        });
    }

    @Test
    void aCallThatStartsDuringAnOutageDoesNotBeginWithTheShortestPause() throws Exception {
        whileAllCallsGet("no-leader", Duration.ofSeconds(4), driver -> {
            assertEquals("error unavailable", driver.ask("get", "/v1/whoami"));
            int earlier = further(driver);
            assertEquals("error unavailable", driver.ask("get", "/v1/whoami"));
            // Four pauses of at least 0.8 s fit, and the last attempt.
            assertTrue(further(driver) - earlier <= 5, driver::toString);
        });
    }

    private static void whileAllCallsGet(String code, Duration timeout, Drivers.Step step) throws Exception {
        byte[] rejection = ("{\"status\":503,\"code\":\"" + code + "\",\"detail\":\"not now\"}").getBytes(UTF_8);
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        replica.createContext("/", exchange -> {
            try (exchange) {
                exchange.getResponseHeaders().set("Lockservice-Replica", "1");
                exchange.getResponseHeaders().set("Retry-After", "1");
                exchange.sendResponseHeaders(503, rejection.length);
                exchange.getResponseBody().write(rejection);
            }
        });
        replica.start();
        Map<String, String> variables = Map.of(
                "LOCKSERVICE_CELL", "http://127.0.0.1:" + replica.getAddress().getPort(), "DRIVER_HTTP", "1");
        try (Drivers drivers = new Drivers(Language.SMALL, new Driver.Settings(LONG, timeout, variables))) {
            drivers.each(step);
        } finally {
            replica.stop(0);
        }
    }

    /** The sixth attempt replaces the second. The first stays open, because its response arrives first on a slow link. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void aCallKeepsItsFirstAttemptAndFewOthersOpen(Language language) throws Exception {
        List<Socket> attempts = new ArrayList<>();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Driver driver = new Driver(
                        language,
                        language.sources(),
                        settings("http://127.0.0.1:" + silent.getLocalPort(), LONG, false))) {
            driver.send("get", "/v1/whoami");
            while (attempts.size() < 6) {
                attempts.add(silent.accept());
            }
            attempts.get(1).getInputStream().readAllBytes();
            String response = "HTTP/1.1 200 OK\r\nLockservice-Replica: 1\r\nContent-Length: 5\r\n\r\nfirst";
            attempts.get(0).getOutputStream().write(response.getBytes(UTF_8));
            assertEquals("first", driver.awaitResult("get", 0));
        } finally {
            for (Socket each : attempts) {
                each.close();
            }
        }
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void anUpgradeWithoutAnAnswerHoldsUpNoCall(Language language) throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Balancer line = new Balancer("http://127.0.0.1:" + frozen.getLocalPort(), cell.urls()[0]);
                Driver driver = new Driver(language, language.sources(), settings(line.url(), LONG, true))) {
            assertEquals("error no-such-node", driver.ask("read", name(driver, "file")));
        }
    }

    /** The handshakes of a fleet that is starting wait in a queue, and further handshakes would lengthen that queue. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void aClientThatStartsOpensFewConnectionsBesideASlowHandshake(Language language) throws Exception {
        try (Balancer line = new Balancer(cell.urls()[0]);
                Driver driver = new Driver(language, language.sources(), withTimeout(line.url(), 3, true))) {
            line.stallNewConnections();
            assertEquals("error unavailable", driver.ask("get", "/v1/whoami"));
            assertTrue(line.accepted() <= 4, () -> line.accepted() + " connections");
        }
    }

    /** Most calls wait on the old connection. If one of them is the probe, the search must keep its schedule. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void aBusyClientReconnectsWithEachOfItsFirstProbes(Language language) throws Exception {
        try (Balancer line = new Balancer(cell.urls()[0]);
                Driver driver = new Driver(language, language.sources(), settings(line.url(), LONG, true))) {
            driver.ask("get", "/v1/whoami");
            int connections = line.accepted();
            int attempts = further(driver);
            line.stallNewConnections();
            line.dropReplies();
            for (int i = 0; i < 30; i++) {
                driver.send("get", "/v1/whoami");
            }
            until("seven reconnects", () -> line.accepted() >= connections + 7);
            assertTrue(further(driver) - attempts <= line.accepted() - connections + 1, driver::toString);
        }
    }

    /** Each read overtakes the writes, as if a proxy had sent the writes to an unresponsive replica. */
    @Test
    void writesThatWaitForADiskAreRepeatedOneAtATime() throws Exception {
        Map<String, AtomicInteger> writes = new ConcurrentHashMap<>();
        HttpServer replica = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200);
        replica.createContext("/", exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                writes.computeIfAbsent(exchange.getRequestURI().getPath(), path -> new AtomicInteger())
                        .incrementAndGet();
                return;
            }
            try (exchange) {
                exchange.getResponseHeaders().set("Lockservice-Replica", "1");
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("{}".getBytes(UTF_8));
            }
        });
        replica.start();
        String url = "http://127.0.0.1:" + replica.getAddress().getPort();
        try (Drivers drivers = new Drivers(Language.SMALL, withTimeout(url, 4, false))) {
            drivers.each(driver -> {
                for (int i = 0; i < 25; i++) {
                    driver.send("write", name(driver, "file"), "text");
                }
                driver.askUntil(result -> driver.results("write").size() == 25, "get", "/v1/whoami");
            });
            assertEquals(Language.SMALL.size(), writes.size());
            assertTrue(writes.values().stream().allMatch(each -> each.get() < 50), writes::toString);
        } finally {
            replica.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateAnswersAddFewAttempts(boolean usesChannel) throws Exception {
        try (Balancer first = new Balancer(cell.urls()[0]);
                Balancer second = new Balancer(cell.urls()[1]);
                Drivers drivers =
                        new Drivers(Language.SMALL, settings(first.url() + "," + second.url(), LONG, usesChannel))) {
            first.delayReplies(Duration.ofMillis(600));
            second.delayReplies(Duration.ofMillis(600));
            drivers.each(driver -> {
                // Of the 32 calls that are under way, only one at a time may be a probe.
                askAtOnce(driver, 100, "get", "/v1/whoami");
                assertTrue(further(driver) <= 20, driver::toString);
            });
        }
    }

    @Test
    void aLongReplyOnAThinLineHoldsUpNeitherALeaseNorLaterCalls() throws Exception {
        try (Balancer line = new Balancer(cell.urls()[0]);
                Drivers drivers = new Drivers(Language.SMALL, settings(line.url(), Duration.ofSeconds(12), true))) {
            line.thinOut(30_000);
            drivers.each(driver -> {
                String content = "0123456789".repeat(25_000);
                String version = driver.ask("write", name(driver, "file"), content);
                driver.ask("lock", name(driver, "lock"));
                assertEquals(content + " " + version, driver.ask("read", name(driver, "file")));
                driver.send("read", name(driver, "file"));
                for (int i = 0; i < 10; i++) {
                    driver.ask("get", "/v1/whoami");
                }
                assertEquals(1, driver.results("read").size(), "the short calls have waited for the long one");
                assertEquals(List.of(), driver.program.all("^(lost)"));
            });
        }
    }

    /** A follower that still took the line for slow would pause for over a second after each change. */
    @ParameterizedTest
    @FieldSource(SMALL)
    void aFollowerCatchesUpOnceAnswersAreFastAgain(Language language) throws Exception {
        String service = "catches-up-" + language;
        try (Balancer line = new Balancer(cell.urls()[0]);
                Driver follower = new Driver(language, language.sources(), settings(line.url(), LONG, true));
                Driver other = new Driver(language, language.sources(), settings(cell.urls()[0], LONG, true))) {
            line.delayReplies(Duration.ofSeconds(1));
            assertEquals("ok", other.ask("register", service, "first"));
            follower.send("follow", service);
            follower.awaitLine("follows first");
            line.delayReplies(Duration.ZERO);
            line.leadTo(cell.urls()[0]);
            assertTimeout(Duration.ofSeconds(40), () -> {
                for (int i = 0; i < 50; i++) {
                    other.ask("register", service, "instance-" + i + "-of-50");
                    follower.awaitLine("follows instance-" + i + "-of-50");
                }
            });
        }
    }

    @Test
    void aWaitOfZeroOutlastsASlowCellThatRenewsLeases() throws Exception {
        try (Relay relay = new Relay(cell.urls()[0]);
                Drivers drivers = new Drivers(Language.SMALL, settings(relay.urls(), Duration.ofSeconds(4), false))) {
            relay.set(Relay.Fault.SLOW_LOCKS);
            // On a slow machine a keep-alive may be late too.
            drivers.each(driver -> driver.askUntil(token -> token.matches("\\d+"), "lock", name(driver, "lock"), "0"));
        }
    }

    /** The answer about the lock takes 3.6 s, or six times as long as the others, and no keep-alive is answered meanwhile. */
    @Test
    void aWaitOfZeroOutlastsAnAnswerThatIsMuchSlowerThanTheLast() throws Exception {
        try (Relay relay = new Relay(cell.urls()[0]);
                Balancer line = new Balancer(relay.urls());
                Drivers drivers = new Drivers(Language.SMALL, settings(line.url(), LONG, false))) {
            relay.set(Relay.Fault.SLOW_LOCKS);
            line.delayReplies(Duration.ofMillis(600));
            drivers.each(driver -> {
                driver.ask("get", "/v1/whoami");
                assertTrue(driver.ask("lock", name(driver, "lock"), "0").matches("\\d+"), driver::toString);
            });
        }
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void aRefusedTokenIsNoOutageAlthoughAnEarlierAttemptHadNoAnswer(Language language) throws Exception {
        byte[] refusal = "{\"status\":401,\"code\":\"unauthenticated\",\"detail\":\"expired\"}".getBytes(UTF_8);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext("/", exchange -> {
            try (exchange) {
                if (isFirst.getAndSet(false)) {
                    exchange.sendResponseHeaders(504, -1);
                } else {
                    exchange.getResponseHeaders().set("Lockservice-Replica", "1");
                    exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
                    exchange.sendResponseHeaders(401, refusal.length);
                    exchange.getResponseBody().write(refusal);
                }
            }
        });
        proxy.start();
        String url = "http://127.0.0.1:" + proxy.getAddress().getPort();
        try (Driver driver = new Driver(language, language.sources(), settings(url, LONG, false))) {
            assertEquals("error unauthenticated", driver.ask("lock", name(driver, "lock")));
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void aSlowRefusalOfTheUpgradeLeadsToPlainHttp() throws Exception {
        try (Relay refusing = new Relay(cell.urls()[0]);
                Balancer line = new Balancer(refusing.urls());
                Drivers drivers = new Drivers(
                        Language.SMALL,
                        new Driver.Settings(LONG, Duration.ofSeconds(10), Map.of("LOCKSERVICE_CELL", line.url())))) {
            // Meanwhile the client opens further connections, whose refusals come even later.
            line.delayReplies(Duration.ofSeconds(3));
            drivers.each(driver -> assertEquals("error no-such-node", driver.ask("read", name(driver, "file"))));
        }
    }

    @Test
    void aFleetSpreadsOverTheVoters() throws Exception {
        String urls = String.join(",", cell.urls());
        Driver.Settings settings =
                new Driver.Settings(LONG, PATIENT, Map.of("LOCKSERVICE_CELL", urls, "DRIVER_DISCOVERS", "1"));
        for (Language language : Language.SMALL) {
            List<Driver> fleet = new ArrayList<>();
            try {
                // A probe can move a program too, so only those without one count.
                until(language + " has moved to another voter", () -> {
                    if (fleet.size() < 20) {
                        fleet.add(new Driver(language, language.sources(), settings));
                    }
                    for (Driver each : fleet) {
                        if (each.ask("get", "/v1/cell?consistency=stale").matches(".*\"replica\":[23],\"version\".*")
                                && further(each) == 0) {
                            return true;
                        }
                    }
                    return false;
                });
            } finally {
                fleet.forEach(Driver::close);
            }
        }
    }
}
