package io.lockservice.server.http;

import static io.lockservice.settings.Setting.FILES_MAX_CONTENT_BYTES;
import static io.lockservice.settings.Setting.HTTP_MAX_BODY_BYTES;
import static io.lockservice.settings.Setting.HTTP_MAX_CONNECTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.Content;
import io.lockservice.api.LockMode;
import io.lockservice.api.Name;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.process.Waiting;
import io.lockservice.server.ScriptedReplica;
import io.lockservice.server.http.HttpSettings.Timeouts;
import io.lockservice.settings.Settings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that send too much, too slowly, too many requests at once or invalid bytes, and clients that disconnect. */
@Tag("long")
final class HostileClientTest {
    /** Less than the server's own timeouts, which would free the same resources. */
    private static final Duration BEFORE_TIMEOUTS = Duration.ofSeconds(20);

    private static final String LOCK = "/v1/locks/ls/local/a";
    private static final String FILE = "/v1/files/ls/local/a";
    private static final int MAX_BODY = 1000;
    private static final int MAX_CONTENT = 500_000;
    private static final int MAX_CONNECTIONS = 20;

    private static HttpApiFixture server;

    @BeforeAll
    static void open() {
        server = new HttpApiFixture(values(MAX_CONNECTIONS), new Timeouts(400, 1_500));
    }

    private static Settings values(int maxConnections) {
        return Settings.DEFAULT
                .with(HTTP_MAX_BODY_BYTES, MAX_BODY)
                .with(FILES_MAX_CONTENT_BYTES, MAX_CONTENT)
                .with(HTTP_MAX_CONNECTIONS, maxConnections);
    }

    @AfterAll
    static void close() {
        server.close();
    }

    @BeforeEach
    void forget() {
        server.replica.forget();
        server.replica.answer(call -> call.request() instanceof Request.WriteFile write
                ? new Reply.Written(
                        ResourceTest.file(write.name().path(), write.content().length()), true)
                : new Reply.LockState("/ls/paris/a", LockMode.SHARED, 1, List.of(), List.of(), 0, null));
    }

    @Test
    void acceptsTheLargestBodyAndRefusesOneByteMore() {
        assertEquals(201, server.send("PUT", FILE, new byte[MAX_CONTENT]).status());
        assertEquals(
                MAX_CONTENT,
                ((Request.WriteFile) server.replica.next().call().request())
                        .content()
                        .length());

        Wire.Response response = server.send("PUT", FILE, new byte[MAX_CONTENT + 1]);

        assertEquals(413, response.status());
        assertEquals(MAX_CONTENT, response.json().getInteger("limit"));
        assertEquals(1, server.replica.calls());
    }

    @Test
    void limitsChunkedBodies() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("POST /v1/sessions HTTP/1.1\r\nHost: c\r\nTransfer-Encoding: chunked\r\n\r\n");
            String chunk = "1f4\r\n" + " ".repeat(500) + "\r\n";
            wire.send(chunk + chunk + chunk + "0\r\n\r\n");

            Wire.Response response = wire.read();

            assertEquals(413, response.status());
            assertEquals(MAX_BODY, response.json().getInteger("limit"));
            assertEquals(200, wire.send(get(LOCK)).read().status(), "the server discards the rest of the body");
        }
    }

    @Test
    void chunksAreJoinedInOrder() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nTransfer-Encoding: chunked\r\n\r\n");
            wire.send("3\r\nabc\r\n").send("2\r\nde\r\n").send("1\r\nf\r\n0\r\n\r\n");

            assertEquals(201, wire.read().status());
            Request.WriteFile write =
                    (Request.WriteFile) server.replica.next().call().request();
            assertEquals("abcdef", new String(write.content().bytes(), java.nio.charset.StandardCharsets.US_ASCII));
        }
    }

    @Test
    void aClientThatKeepsSendingStillGetsTheRefusal() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + FILE))
                .PUT(HttpRequest.BodyPublishers.ofByteArray(new byte[6 << 20]))
                .build();

        assertEquals(
                413, client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode());
    }

    @Test
    void closesTheConnectionOfAnEndlessBody() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nContent-Length: 9999999999\r\n\r\n");
            assertEquals(413, wire.read().status());

            byte[] part = new byte[1 << 20];
            assertThrows(IOException.class, () -> {
                for (int i = 0; i < 64; i++) {
                    wire.send(part);
                }
            });
        }
    }

    /** The clients send requests and do not read the replies. */
    @Test
    void limitsTheMemoryOfUnreadReplies() throws Exception {
        Content content = new Content(new byte[16 << 20]);
        // The short timeouts of the shared server would close the first connections while the last ones ask.
        try (HttpApiFixture patient = new HttpApiFixture(values(MAX_CONNECTIONS), new Timeouts(60_000, 60_000))) {
            patient.replica.answer(call -> new Reply.Node(ResourceTest.file("/ls/paris/a", content.length()), content));
            List<Wire> asking = new ArrayList<>();
            for (int i = 0; i < 15; i++) {
                asking.add(patient.connect().send(Wire.request("GET", FILE, new byte[0], "Lockservice-Timeout-Ms: 1")));
                patient.replica.next();
            }
            assertEquals(503, asking.get(14).read().status(), "240 MiB exceed the limit for waiting replies");
            for (Wire each : asking) {
                each.close();
            }
            Waiting.await("the memory of the closed connections is free")
                    .atMost(BEFORE_TIMEOUTS)
                    .until(() -> patient.send("GET", FILE, "").status() == 200);
        }
    }

    @Test
    void doesNotSendContinueIfTheBodyWouldBeRefused() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nContent-Length: 900000\r\nExpect: 100-continue\r\n\r\n");

            assertEquals(413, wire.read().status());
            assertTrue(wire.isClosedByServer());
        }
    }

    @Test
    void sendsContinueIfTheBodyIsAccepted() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\n");
            assertEquals(100, wire.read().status());

            assertEquals(201, wire.send("abc").read().status());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT " + FILE, "POST /v1/sessions", "GET " + LOCK, "PUT /v1/nowhere", "PUT " + LOCK})
    void closesTheConnectionIfTheBodyDoesNotArrive(String start) throws Exception {
        try (Wire wire = server.connect()) {
            wire.send(start + " HTTP/1.1\r\nHost: c\r\nContent-Length: 100\r\n\r\nabc");

            assertTrue(wire.read().status() >= 400);
            assertTrue(wire.isClosedByServer());
            assertEquals(0, server.replica.calls());
        }
    }

    @Test
    void refusesASlowBody() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");

            Wire.Response response = wire.read();
            assertEquals(503, response.status());
            assertEquals("overloaded", response.json().getString("code"), "it says nothing about earlier attempts");
        }
    }

    @Test
    void connectionWithoutARequestIsClosed() throws Exception {
        try (Wire silent = server.connect();
                Wire slow = server.connect()) {
            slow.send("GET " + LOCK + " HTTP/1.1\r\nHost:");

            assertTrue(silent.isClosedByServer());
            assertTrue(slow.isClosedByServer());
        }
    }

    @Test
    void connectionIsClosedWhenNoNextRequestComes() throws Exception {
        try (Wire wire = server.connect()) {
            assertEquals(200, wire.send(get(LOCK)).read().status());

            assertTrue(wire.isClosedByServer());
        }
    }

    @Test
    void aboveTheLimitOnlyHealthChecksAreServedUntilOthersDisconnect() throws Exception {
        String ask = get("/v1/whoami");
        try (HttpApiFixture small = new HttpApiFixture(values(2), new Timeouts(30_000, 30_000));
                Wire first = small.connect();
                Wire second = small.connect()) {
            assertEquals(200, first.send(ask).read().status());
            assertEquals(200, second.send(ask).read().status());
            try (Wire probe = small.connect();
                    Wire tooMany = small.connect();
                    Wire stream = small.connect()) {
                assertEquals(200, probe.send(get("/health/live")).read().status());
                assertEquals(200, probe.send(get("/health/ready")).read().status());
                Wire.Response refused =
                        tooMany.send(Wire.request("PUT", FILE, new byte[100])).read();
                assertEquals(503, refused.status());
                assertEquals("overloaded", refused.json().getString("code"));
                assertTrue(tooMany.isClosedByServer());
                stream.send(
                        Wire.request("GET", "/v1/events?name=/ls/local/a", new byte[0], "Accept: text/event-stream"));
                assertTrue(stream.isClosedByServer(), "a browser tries again");
                assertEquals(0, small.replica.calls());
            }
            assertEquals(200, first.send(ask).read().status(), "the other connections stay open");

            first.send(ask.replace("Host", "Connection: close\r\nHost")).read();
            assertTrue(first.isClosedByServer());
            awaitServed(small, ask);
        }
    }

    @Test
    void idleConnectionsAboveTheLimitKeepNoHealthCheckOut() throws Exception {
        try (HttpApiFixture small = new HttpApiFixture(values(1), new Timeouts(30_000, 30_000));
                Wire client = small.connect()) {
            assertEquals(200, client.send(get("/v1/whoami")).read().status());
            List<Wire> idle = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                idle.add(small.connect());
            }
            assertEquals(200, small.get("/health/live").status());
            assertTrue(idle.get(0).isClosedByServer(), "the oldest made room");
            assertEquals(200, client.send(get("/v1/whoami")).read().status());
            for (Wire each : idle) {
                each.close();
            }
        }
    }

    /** A client may see the end of its connection before the server no longer counts it. */
    private static void awaitServed(HttpApiFixture server, String ask) {
        Waiting.await("a new connection is accepted")
                .atMost(BEFORE_TIMEOUTS)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    try (Wire next = server.connect()) {
                        return next.send(ask).read().status() == 200;
                    }
                });
    }

    @Test
    void aConnectionWithAWaitingRequestIsNotIdle() throws Exception {
        server.replica.keepSilent();
        try (Wire wire = server.connect();
                Wire idle = server.connect()) {
            wire.send(get(LOCK));
            ScriptedReplica.Asked asked = server.replica.next();
            idle.send(get("/health/live")).read();
            // By now the server has closed the connection, because it was idle for too long.
            assertTrue(idle.isClosedByServer());

            asked.answer()
                    .accept(ScriptedReplica.answer(
                            new Reply.LockState("/ls/paris/a", null, 1, List.of(), List.of(), 0, null)));
            assertEquals(200, wire.read().status());
        }
    }

    @Test
    void dropsTheReplyToADisconnectedClient() throws Exception {
        server.replica.keepSilent();
        ScriptedReplica.Asked asked;
        try (Wire wire = server.connect()) {
            wire.send(get(LOCK));
            asked = server.replica.next();
        }
        Reply free = new Reply.LockState("/ls/paris/a", null, 1, List.of(), List.of(), 0, null);
        asked.answer().accept(ScriptedReplica.answer(free));

        server.replica.answer(call -> free);
        assertEquals(200, server.get(LOCK).status());
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrder() throws Exception {
        try (Wire wire = server.connect()) {
            byte[] write = Wire.request("PUT", FILE, new byte[] {1});
            wire.send(get("/v1/nowhere")).send(write).send(get(LOCK)).send(get("/problems/none"));

            assertEquals(404, wire.read().status());
            assertEquals(201, wire.read().status());
            assertEquals(200, wire.read().status());
            assertEquals("not-found", wire.read().json().getString("code"));
        }
    }

    @Test
    void refusesALongUri() {
        Wire.Response response = server.get("/v1/files/ls/local/" + "a".repeat(70_000));

        assertEquals(414, response.status());
        assertEquals("uri-too-long", response.json().getString("code"));
        assertEquals("1", response.header("Lockservice-Replica"), "clients know the cell by it");
    }

    @Test
    void refusesLargeHeaders() {
        Wire.Response response = server.get(LOCK, "X: " + "a".repeat(20_000));

        assertEquals(431, response.status());
        assertEquals("headers-too-large", response.json().getString("code"));
        assertEquals("1", response.header("Lockservice-Replica"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello\r\n\r\n",
                "GET\r\n\r\n",
                "GET / HTTP/1.1\r\nHost : c\r\n\r\n",
                "PUT /v1/sessions HTTP/1.1\r\nHost: c\r\nContent-Length: x\r\n\r\n",
                "PUT /v1/sessions HTTP/1.1\r\nHost: c\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n"
            })
    void randomBytesAreABadRequest(String nonsense) throws Exception {
        try (Wire wire = server.connect()) {
            Wire.Response response = wire.send(nonsense).read();

            assertEquals(400, response.status());
            assertEquals("bad-request", response.json().getString("code"));
            assertTrue(wire.isClosedByServer());
        }
    }

    @Test
    void aBrokenChunkClosesTheConnection() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\nabc\r\n");

            assertTrue(answersBadRequestOrCloses(wire));
            assertEquals(0, server.replica.calls());
        }
    }

    private static boolean answersBadRequestOrCloses(Wire wire) {
        try {
            return wire.read().status() == 400;
        } catch (IOException closed) {
            return true;
        }
    }

    /**
     * If a proxy and the server disagree about the end of a request, one of them mistakes the rest for another request.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Transfer-Encoding: identity",
                "Transfer-Encoding: xchunked",
                "Transfer-Encoding: ",
                "Transfer-Encoding: gzip",
                "Transfer-Encoding: gzip, chunked",
                "Transfer-Encoding: chunked, identity",
                "Transfer-Encoding: chunked, chunked",
                "Transfer-Encoding: identity\r\nContent-Length: 5",
                "Transfer-Encoding: identity\r\nTransfer-Encoding: chunked",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked",
                "Transfer-Encoding: chunked\r\nContent-Length: 5",
                "Content-Length: 5\r\nTransfer-Encoding: chunked",
                "Content-Length: 0\r\ntransfer-encoding: Chunked"
            })
    void refusesARequestWithAnAmbiguousEnd(String headers) throws Exception {
        for (String start : List.of("GET " + LOCK, "PUT " + FILE, "GET /health/live")) {
            try (Wire wire = server.connect()) {
                String smuggled = "PUT " + FILE + " HTTP/1.1\r\nHost: c\r\n\r\n";
                Wire.Response response = wire.send(
                                start + " HTTP/1.1\r\nHost: c\r\n" + headers + "\r\n\r\n0\r\n\r\n" + smuggled)
                        .read();

                assertEquals(400, response.status(), start);
                assertEquals("bad-request", response.json().getString("code"), start);
                assertEquals("header:Transfer-Encoding", response.json().getString("field"), start);
                assertTrue(wire.isClosedByServer(), start);
                assertEquals(0, server.replica.calls(), start);
            }
        }
    }

    @Test
    void acceptsChunkedInUpperAndLowerCase() throws Exception {
        try (Wire wire = server.connect()) {
            wire.send("PUT " + FILE + " HTTP/1.1\r\nHost: c\r\nTransfer-Encoding: Chunked\r\n\r\n1\r\na\r\n0\r\n\r\n");

            assertEquals(201, wire.read().status());
            assertEquals(1, server.replica.calls());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Host: a\r\nHost: b", "Host: a\r\nHost: a", "Host: a\r\nhost: "})
    void oneHostIsEnough(String hosts) throws Exception {
        try (Wire wire = server.connect()) {
            Wire.Response response = wire.send("GET " + LOCK + " HTTP/1.1\r\n" + hosts + "\r\n\r\n")
                    .read();

            assertEquals(400, response.status());
            assertEquals("bad-request", response.json().getString("code"));
            assertEquals("header:Host", response.json().getString("field"));
            assertEquals(0, server.replica.calls());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Host: a b", "Host: a\r\n folded: b", "Host: [::1", "Host: a:x"})
    void anInvalidHostIsRefusedBeforeAnythingIsDone(String host) throws Exception {
        try (Wire wire = server.connect()) {
            Wire.Response response = wire.send("GET " + LOCK + " HTTP/1.1\r\n" + host + "\r\n\r\n")
                    .read();

            assertEquals("header:Host", response.json().getString("field"));
            assertEquals(0, server.replica.calls());
        }
    }

    @Test
    void hostIsRequiredFromHttp11On() throws Exception {
        try (Wire wire = server.connect()) {
            Wire.Response response =
                    wire.send("GET " + LOCK + " HTTP/1.1\r\n\r\n").read();
            assertEquals("header:Host", response.json().getString("field"));
        }
        try (Wire wire = server.connect()) {
            assertEquals(
                    200, wire.send("GET " + LOCK + " HTTP/1.0\r\n\r\n").read().status());
            assertTrue(wire.isClosedByServer());
        }
    }

    @Test
    void longestNameFitsTheRequestLine() {
        StringBuilder target = new StringBuilder("/v1/locks/ls/local");
        StringBuilder path = new StringBuilder("/ls/paris");
        while (path.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8).length + 201 <= Name.MAX_BYTES) {
            target.append('/').append("%C3%A9".repeat(100));
            path.append('/').append("\u00e9".repeat(100));
        }

        assertEquals(200, server.get(target.toString()).status());
        assertEquals(
                new Request.GetLock(new Name(path.toString())),
                server.replica.next().call().request());
    }

    @Test
    void ordinaryClientKeepsItsConnection() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + LOCK))
                .build();
        for (int i = 0; i < MAX_CONNECTIONS * 2; i++) {
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertEquals(200, response.statusCode());
            assertNotNull(response.headers().firstValue("lockservice-revision").orElse(null));
        }
    }

    private static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\nHost: c\r\n\r\n";
    }
}
