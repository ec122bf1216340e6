package io.lockservice.client.languages;

import static io.lockservice.process.Capability.LINUX;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.certs.CertificateDirectory;
import io.lockservice.client.certs.Subject;
import io.lockservice.process.CellProcesses;
import io.lockservice.process.Needs;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Python, Go and Node follow the replicas of their cell, and nothing else. {@code MembersTest} covers Java. */
@Tag("clients")
@Needs(LINUX)
class ReplacedReplicasTest {
    private static final String SMALL = "io.lockservice.client.languages.Language#SMALL";
    private static final String OWN = "00000000000000aa";
    private static final String ANONYMOUS_CHECK = "/health/live";
    private static final Duration LONG = Duration.ofMinutes(10);

    private static Vertx vertx;
    private static CertificateDirectory certificates;

    /** Plays a replica. It lists the members at these ports, and answers any other request with its own port. */
    private static final class FakeReplica {
        final int port;

        /** The URI of each request, and the credentials that came with it. */
        final List<String> requests = new CopyOnWriteArrayList<>();

        volatile boolean isDown;
        private final String cellId;
        private final List<JsonObject> members;

        FakeReplica(String cellId, boolean hasTls, int... ports) {
            this.cellId = cellId;
            members = IntStream.of(ports)
                    .mapToObj(each -> JsonObject.of("host", "127.0.0.1", "http", each))
                    .toList();
            HttpServerOptions options = new HttpServerOptions()
                    .setSsl(hasTls)
                    .setClientAuth(ClientAuth.REQUEST)
                    .setTrustOptions(new PemTrustOptions()
                            .addCertPath(certificates.authority().toString()))
                    .setKeyCertOptions(new PemKeyCertOptions()
                            .setCertPath(certificates.certificate("replica-1").toString())
                            .setKeyPath(certificates.key("replica-1").toString()));
            port = result(vertx.createHttpServer(options)
                            .requestHandler(this::answer)
                            .listen(0, "127.0.0.1"))
                    .actualPort();
        }

        private void answer(HttpServerRequest request) {
            requests.add(request.uri()
                    + (request.headers().contains("Authorization") ? " token" : "")
                    + (hasCertificate(request) ? " certificate" : ""));
            if (isDown) {
                request.response().setStatusCode(502).end();
            } else if (request.getParam("known") == null) {
                Object body = request.path().equals("/v1/cell/replicas")
                        ? JsonObject.of("tag", "1", "replicas", members)
                        : port;
                request.response()
                        .putHeader("Lockservice-Replica", "1")
                        .putHeader("Lockservice-Cell-Id", cellId)
                        .putHeader("Content-Type", "application/json")
                        .end(body.toString());
            }
        }

        private static boolean hasCertificate(HttpServerRequest request) {
            try {
                return request.isSSL() && request.sslSession().getPeerCertificates().length > 0;
            } catch (SSLPeerUnverifiedException none) {
                return false;
            }
        }

        void awaitServing(Driver driver) {
            driver.askUntil(Integer.toString(port)::equals, "get", "/v1/whoami");
        }

        void failOnceTheListIsKnown(Driver driver) {
            awaitServing(driver);
            until("the client has the list", () -> requests.stream().anyMatch(each -> each.contains("known=1")));
            isDown = true;
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        vertx = Vertx.vertx();
        certificates = new CertificateDirectory(directory.resolve("certs"), Clock.systemUTC(), Duration.ofDays(30));
        certificates.add(List.of(Subject.replica(1, List.of("127.0.0.1")), Subject.client("app")));
    }

    @AfterAll
    static void stop() {
        result(vertx.close());
    }

    private static Driver driver(Language language, FakeReplica given, boolean discovers) throws Exception {
        Map<String, String> variables = Map.of(
                "LOCKSERVICE_CELL",
                "https://127.0.0.1:" + given.port,
                "LOCKSERVICE_AUTHORITY",
                certificates.authority().toString(),
                "LOCKSERVICE_CERTIFICATE",
                certificates.certificate("app").toString(),
                "LOCKSERVICE_BEARER_TOKEN",
                "secret",
                "DRIVER_DISCOVERS",
                discovers ? "1" : "");
        return new Driver(language, language.sources(), new Driver.Settings(LONG, Duration.ofSeconds(2), variables));
    }

    @Test
    void aLockOutlastsAllReplicas(@TempDir Path directory) throws Exception {
        try (CellProcesses cell = new CellProcesses(directory, "-XX:+UseSerialGC")) {
            cell.members(2);
            cell.start(1);
            cell.start(2);
            cell.awaitCell(status -> status.hasNonNull("id"));
            Map<String, String> variables =
                    Map.of("LOCKSERVICE_CELL", cell.uri(1, "") + "," + cell.uri(2, ""), "DRIVER_DISCOVERS", "1");
            try (Drivers drivers = new Drivers(
                    Language.SMALL, new Driver.Settings(Duration.ofSeconds(30), CellProcesses.WITHIN, variables))) {
                drivers.each(driver -> driver.ask("lock", "/ls/local/" + driver.language));
                // Only learnt replicas can tell of the last one.
                for (int old = 1; old <= 3; old++) {
                    replace(cell, old, old + 2);
                }
                drivers.each(driver -> {
                    ScenariosTest.awaitRenewal(driver);
                    assertTrue(driver.ask("fenced", "/ls/local/fenced").matches("\\d+ .*"));
                    assertEquals(List.of(), driver.program.all("^(lost)"));
                });
            }
        }
    }

    private static void replace(CellProcesses cell, int old, int fresh) throws Exception {
        cell.members(fresh);
        cell.start(fresh, cell.config(), "--join");
        ClientOptions staying = ClientOptions.of(cell.uri(old + 1, "").toString());
        try (LockServiceClient operator =
                LockServiceClient.connect(staying.operationTimeoutMs(CellProcesses.WITHIN.toMillis()))) {
            result(operator.execute(Operation.post("/v1/cell/replicas")
                    .json(JsonObject.of(
                            "id",
                            fresh,
                            "host",
                            "127.0.0.1",
                            "bus",
                            cell.busPort(fresh),
                            "http",
                            cell.uri(fresh, "").getPort()))));
            until(
                    "the new replica votes",
                    () -> result(operator.execute(Operation.get("/v1/cell")))
                                    .json()
                                    .path("faultTolerance")
                                    .asInt()
                            == 1);
            // The cell refuses while it finishes the last change.
            until(
                    "the cell removes the old one",
                    () -> result(operator.execute(Operation.delete("/v1/cell/replicas/" + old))
                                    .map(true)
                                    .otherwise(false))
                            || !cell.process(old).isAlive());
        }
        cell.awaitExit(old);
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void neitherAnotherCellNorPlainHttpGetsACall(Language language) throws Exception {
        FakeReplica other = new FakeReplica("00000000000000bb", true);
        FakeReplica plain = new FakeReplica(OWN, false);
        FakeReplica given = new FakeReplica(OWN, true, other.port, plain.port);
        try (Driver driver = driver(language, given, true)) {
            given.failOnceTheListIsKnown(driver);
            until("the client has checked twice", () -> {
                assertEquals("error unavailable", driver.ask("get", "/v1/whoami"));
                return other.requests.size() >= 2;
            });
            assertEquals(
                    List.of(ANONYMOUS_CHECK), other.requests.stream().distinct().toList());
            assertEquals(List.of(), plain.requests);
            given.isDown = false;
            given.awaitServing(driver);
        }
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void anUnreachableAddressHoldsUpNeitherACallNorTheExit(Language language) throws Exception {
        try (ServerSocket hole = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket first = new Socket();
                Socket second = new Socket();
                Socket dropped = new Socket()) {
            // Linux drops further connections once the backlog is full.
            first.connect(hole.getLocalSocketAddress());
            second.connect(hole.getLocalSocketAddress());
            assertThrows(SocketTimeoutException.class, () -> dropped.connect(hole.getLocalSocketAddress(), 100));
            FakeReplica member = new FakeReplica(OWN, true);
            FakeReplica given = new FakeReplica(OWN, true, hole.getLocalPort(), member.port);
            try (Driver driver = driver(language, given, true)) {
                given.failOnceTheListIsKnown(driver);
                member.awaitServing(driver);
                assertEquals(ANONYMOUS_CHECK, member.requests.get(0));
                assertTrue(member.requests.contains("/v1/whoami token certificate"), member.requests::toString);
                long began = System.nanoTime();
                assertEquals(0, driver.end());
                // A check gives up after 5 s.
                assertTrue(
                        Duration.ofNanos(System.nanoTime() - began).toSeconds() < 4,
                        "the exit has waited for the check");
            }
        }
    }

    @ParameterizedTest
    @FieldSource(SMALL)
    void theSwitchKeepsAClientToItsAddresses(Language language) throws Exception {
        FakeReplica member = new FakeReplica(OWN, true);
        FakeReplica given = new FakeReplica(OWN, true, member.port);
        try (Driver driver = driver(language, given, false)) {
            given.awaitServing(driver);
            given.isDown = true;
            assertEquals("error unavailable", driver.ask("get", "/v1/whoami"));
            assertEquals(
                    List.of("/v1/channel token certificate", "/v1/whoami token certificate"),
                    given.requests.stream().distinct().toList());
            assertEquals(List.of(), member.requests);
        }
    }
}
