package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients on a secured cell, and the manual's programs as a reader installs and runs them. */
@Tag("clients")
@Needs(LINUX)
class SecuredScenariosTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Duration LEASE = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static CellProcesses replica;
    private static SecuredAccess secured;
    private static Path packages;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        replica = new CellProcesses(directory, "-XX:+UseSerialGC");
        secured = new SecuredAccess(replica, directory);
        replica.start(1);
        secured.awaitReplica();
        packages = directory.resolve("packages");
        Language.shell(ROOT, Map.of(), "config/packages/clients '" + packages + "'");
    }

    @AfterAll
    static void stop() {
        replica.close();
    }

    @Test
    void aLockOutlastsATokenThatHasExpiredAndIsRenewed() throws Exception {
        Duration brief = Duration.ofSeconds(3);
        secured.issueToken(brief);
        try (Drivers drivers =
                new Drivers(new Driver.Settings(Duration.ofSeconds(40), brief, secured.withTokenFile()))) {
            // A driver that starts slowly must not leave the others without a valid token while they hold locks.
            drivers.each(driver -> until("the cell accepts the token", () -> {
                secured.issueToken(brief);
                return !driver.ask("get", "/v1/whoami").startsWith("error");
            }));
            drivers.each(driver -> until("the driver has a lock", () -> {
                secured.issueToken(brief);
                String name =
                        "/ls/local/" + driver.language + driver.results("lock").size();
                return !driver.ask("lock", name, "0").startsWith("error");
            }));
            drivers.each(driver -> driver.askUntil("error unauthenticated"::equals, "get", "/v1/whoami"));
            secured.issueToken(Duration.ofHours(1));
            drivers.each(driver -> {
                driver.askUntil(written -> !written.startsWith("error"), "fenced", "/ls/local/fenced");
                ScenariosTest.awaitRenewal(driver);
                assertEquals(List.of(), driver.program.all("^(lost)"));
            });
        }
    }

    @Test
    void aNewTokenCostsNoLockWhileHandshakesStall() throws Exception {
        secured.issueToken(Duration.ofHours(1));
        try (Balancer line = new Balancer(secured.url())) {
            Map<String, String> variables = new HashMap<>(secured.withTokenFile());
            variables.put("LOCKSERVICE_CELL", line.url().replace("http:", "https:"));
            try (Drivers drivers =
                    new Drivers(Language.SMALL, new Driver.Settings(Duration.ofSeconds(12), TIMEOUT, variables))) {
                drivers.each(driver -> driver.ask("lock", "/ls/local/stalled-" + driver.language));
                line.stallNewConnections();
                secured.issueToken(Duration.ofHours(2));
                // The first keep-alive may be older than the token.
                drivers.each(ScenariosTest::awaitRenewal);
                drivers.each(ScenariosTest::awaitRenewal);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PYTHON", "GO", "NODE"})
    void aNeedlessProbeLeavesTheQueueOfHandshakes(Language language) throws Exception {
        try (Balancer slow = new Balancer(secured.url());
                ServerSocket crowded = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            slow.delayReplies(Duration.ofSeconds(1));
            Map<String, String> variables = new HashMap<>(secured.withCertificate());
            variables.put(
                    "LOCKSERVICE_CELL",
                    slow.url().replace("http:", "https:") + ",https://127.0.0.1:" + crowded.getLocalPort());
            try (Driver driver =
                    new Driver(language, language.sources(), new Driver.Settings(LEASE, TIMEOUT, variables))) {
                assertTrue(driver.ask("get", "/v1/whoami").contains("\"app\""), driver::toString);
                try (Socket probe = crowded.accept()) {
                    // A handshake that stays in the queue ends only with the timeout.
                    probe.setSoTimeout((int) TIMEOUT.toMillis() / 2);
                    assertTrue(probe.getInputStream().readAllBytes().length > 0);
                }
            }
        }
    }

    @Test
    void anExpiredTokenIsRefusedUntilTheFileHasANewOne() throws Exception {
        secured.issueToken(Duration.ofHours(-1));
        try (Drivers drivers = new Drivers(new Driver.Settings(LEASE, TIMEOUT, secured.withTokenFile()))) {
            drivers.each(driver -> assertEquals("error unauthenticated", driver.ask("lock", "/ls/local/refused")));
            secured.issueToken(Duration.ofHours(1));
            drivers.each(driver -> driver.askUntil(who -> who.contains("\"principal\":\"app\""), "get", "/v1/whoami"));
        }
    }

    @Test
    void aClientReconnectsWhileItsKeyAndCertificateDoNotMatch(@TempDir Path directory) throws Exception {
        Map<String, String> variables = new HashMap<>(secured.withCertificate());
        Path certificate = Path.of(variables.getOrDefault("LOCKSERVICE_CERTIFICATE", ""));
        Path key = Files.copy(certificate.resolveSibling("app.key"), directory.resolve("app.key"));
        try (Balancer line = new Balancer(secured.url())) {
            variables.put("LOCKSERVICE_KEY", key.toString());
            variables.put("LOCKSERVICE_CELL", line.url().replace("http:", "https:"));
            try (Drivers drivers = new Drivers(new Driver.Settings(LEASE, TIMEOUT, variables))) {
                Drivers.Step isKnown =
                        driver -> assertTrue(driver.ask("get", "/v1/whoami").contains("\"app\""));
                drivers.each(isKnown);
                Files.write(key, Files.readAllBytes(certificate.resolveSibling("operator.key")));
                line.leadTo(secured.url());
                drivers.each(isKnown);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PYTHON", "GO", "NODE", "JAVA"})
    void aClientResumesItsTlsSessionUntilItHasAnotherCertificate(Language language, @TempDir Path directory)
            throws Exception {
        Map<String, String> variables = new HashMap<>(secured.withCertificate());
        Path issued = Path.of(variables.getOrDefault("LOCKSERVICE_CERTIFICATE", ""));
        Path certificate = Files.copy(issued, directory.resolve("own.pem"));
        Path key = Files.copy(issued.resolveSibling("app.key"), directory.resolve("own.key"));
        try (Balancer line = new Balancer(secured.url())) {
            variables.put("LOCKSERVICE_CERTIFICATE", certificate.toString());
            variables.put("LOCKSERVICE_CELL", line.url().replace("http:", "https:"));
            try (Driver driver =
                    new Driver(language, language.sources(), new Driver.Settings(LEASE, TIMEOUT, variables))) {
                driver.askUntil(
                        who -> {
                            line.leadTo(secured.url());
                            return line.hasResumedTls() && who.contains("\"principal\":\"app\"");
                        },
                        "get",
                        "/v1/whoami");
                Files.write(key, Files.readAllBytes(issued.resolveSibling("operator.key")));
                Files.write(certificate, Files.readAllBytes(issued.resolveSibling("operator.pem")));
                // Java reads its files in the background.
                driver.askUntil(
                        who -> {
                            line.leadTo(secured.url());
                            return who.contains("\"principal\":\"operator\"");
                        },
                        "get",
                        "/v1/whoami");
            }
        }
    }

    @Test
    void aCertificateOfAnUnknownAuthorityIsRefusedAtOnce() throws Exception {
        Driver.Settings settings =
                new Driver.Settings(LEASE, Duration.ofMinutes(5), Map.of("LOCKSERVICE_CELL", secured.url()));
        for (Language each : Language.LIBRARIES) {
            try (Driver driver = new Driver(each, each.sources(), settings)) {
                assertEquals("error unavailable", driver.ask("write", "/ls/local/secret", "secret"));
                assertTrue(driver.toString().contains("certificate"), driver::toString);
            }
        }
    }

    /** What only one language has, such as cancellation, is tested in that language. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cd python; python3 -m unittest tests.test_python.PythonTest",
                "cd go; go test -count=1 ./internal/tests",
                "cd node; node --test test/node.test.js"
            })
    void theTestsOfALanguagePass(String command) throws Exception {
        Language.shell(Path.of(".."), secured.asOperator(), command);
    }

    @Test
    @Tag("clients")
    void thePythonClientWorksInServersThatFork() throws Exception {
        // Debian installs these servers for its own Python.
        String command = "/usr/bin/python3 -m unittest tests.test_servers";
        Language.shell(Language.PYTHON.sources(), secured.asOperator(), command + ".ServersTest");
        try (LockServiceCell plain = LockServiceCell.builder().replicas(1).start()) {
            Language.shell(Language.PYTHON.sources(), Map.of("LOCKSERVICE_CELL", plain.urls()[0]), command);
        }
    }

    private static List<String> blocks(Language language, String kind) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/using/" + language + ".md"));
        return Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```$")
                .matcher(page)
                .results()
                .filter(block -> block.group(1).equals(kind))
                .map(block -> block.group(2))
                // Those programs run until they are stopped.
                .filter(code ->
                        !code.contains(RollingDeploymentsTest.LEADS) && !code.contains(RollingDeploymentsTest.SERVES))
                .toList();
    }

    /** The reference has one line for each language, and this finds it by a word. */
    private static String commandForPackage(String word) throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/reference/client-settings.md")).stream()
                .filter(line -> line.contains("$PACKAGES") && line.contains(word))
                .findFirst()
                .orElseThrow();
    }

    /** A page has the command for a checkout first. Each program is followed by what it prints. */
    @ParameterizedTest
    @CsvSource({
        "PYTHON, python, main.py, python3 -m venv --without-pip --system-site-packages venv; . venv/bin/activate, venv/bin/python -W error main.py, pip",
        "GO, go, main.go, go mod init example.invalid/app, go run ., go get",
        "NODE, js, main.mjs, npm init --yes, node main.mjs, npm"
    })
    void thePageInstallsAndRunsAsPrinted(
            Language language,
            String kind,
            String file,
            String prepare,
            String run,
            String installer,
            @TempDir Path directory)
            throws Exception {
        // pip leaves its files in the sources.
        Path checkout = Files.createDirectories(directory.resolve("checkout/lockservice-client"));
        Language.shell(
                Path.of(".."), Map.of(), "tar -c --exclude node_modules " + language + " | tar -xC '" + checkout + "'");
        Map<String, String> variables = new HashMap<>(secured.withCertificate());
        variables.put("CHECKOUT", directory.resolve("checkout").toString());
        variables.put("PACKAGES", packages.toString());
        variables.put("GOMODCACHE", directory.resolve("go").toString());
        variables.put("GOFLAGS", "-modcacherw");
        List<String> programs = blocks(language, kind);
        List<String> outputs = blocks(language, "text");
        assertFalse(programs.isEmpty());
        assertEquals(programs.size(), outputs.size());
        for (int way = 0; way < 2; way++) {
            Path project = Files.createDirectory(directory.resolve("project-" + way));
            Files.writeString(project.resolve(file), programs.get(0));
            String install = way == 0 ? blocks(language, "").get(0) : commandForPackage(installer);
            Language.shell(project, variables, prepare + "\n" + install);
            if (language == Language.NODE) {
                // A build pipeline installs the client from the project's lock file.
                Language.shell(project, variables, "npm ci");
            }
            for (int i = 0; i < (way == 0 ? 1 : programs.size()); i++) {
                Files.writeString(project.resolve(file), programs.get(i));
                assertEquals(withoutTokens(outputs.get(i)), withoutTokens(Language.shell(project, variables, run)));
            }
        }
    }

    private static String withoutTokens(String output) {
        return output.replaceAll("token \\d+", "token");
    }
}
