package io.lockservice.client.transport;

import static io.lockservice.process.Capability.IPV6;
import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.CapturedLog;
import io.lockservice.client.credentials.Tls;
import io.lockservice.process.Needs;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What both transports for HTTP do alike, over real connections. {@code HttpsTest} does the same for TLS. */
@Timeout(60)
@ParameterizedClass
@ValueSource(classes = {HttpTransport.class, SocketTransport.class})
@Tag("long")
class TransportContractTest {
    private static final long PATIENT_MS = 50_000;
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";

    private final Vertx vertx = Vertx.vertx();
    private final BlockingQueue<HttpServerRequest> hanging = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final HttpServer server =
            result(vertx.createHttpServer().requestHandler(this::serve).listen(0, "127.0.0.1"));
    private final ServerSocket raw = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Transport transport;

    TransportContractTest(Class<?> type) throws IOException {
        transport = type == SocketTransport.class
                ? new SocketTransport(Tls.DEFAULT, 30_000)
                : new HttpTransport(vertx, Tls.DEFAULT, 30_000, Map.of());
    }

    private void serve(HttpServerRequest request) {
        if (request.path().equals("/hang")) {
            hanging.add(request);
            return;
        }
        request.body().onSuccess(body -> {
            heard.add(request.method() + " " + request.uri() + " " + request.getHeader("Idempotency-Key") + " " + body);
            request.response()
                    .setStatusCode(409)
                    .putHeader("Lockservice-Epoch", "7")
                    .end("{\"code\":\"x\"}");
        });
    }

    @AfterEach
    void close() throws IOException {
        raw.close();
        result(transport.close());
        result(vertx.close());
    }

    private static Throwable failure(Future<Response> future) {
        ExecutionException failed = assertThrows(
                ExecutionException.class,
                () -> future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS));
        assertTrue(failed.getCause() != null);
        return failed.getCause();
    }

    private Call call(Lane lane, String path, @Nullable Buffer body, long timeoutMs) {
        Address address = new Address("127.0.0.1", server.actualPort(), false);
        return new Call(address, lane, HttpMethod.PUT, path, Map.of("Idempotency-Key", "k"), body, timeoutMs);
    }

    private Future<Response> sendRaw(HttpMethod method, Map<String, String> headers, @Nullable Buffer body) {
        Address address = new Address("127.0.0.1", raw.getLocalPort(), false);
        return transport.send(new Call(address, Lane.CALL, method, "/v1/x", headers, body, PATIENT_MS));
    }

    private Future<Response> sendRaw() {
        return sendRaw(HttpMethod.PUT, Map.of(), null);
    }

    /** Reads the head of a request, and replies. Returns the lines of the head in lower case. */
    private static Set<String> reply(Socket connection, String reply) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = connection.getInputStream().read();
            assertTrue(next >= 0, "the request is incomplete");
            head.append((char) next);
        }
        connection.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
        return Set.of(head.toString().toLowerCase(Locale.ROOT).split("\r\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "PUT", "POST", "DELETE"})
    void aRequestHasNoOtherHeadersThanItNeeds(String method) throws IOException {
        Future<Response> sent = sendRaw(HttpMethod.valueOf(method), Map.of("Origin", "caf\u00e9"), null);
        try (Socket connection = raw.accept()) {
            assertEquals(
                    Set.of(
                            method.toLowerCase(Locale.ROOT) + " /v1/x http/1.1",
                            "host: 127.0.0.1:" + raw.getLocalPort(),
                            "origin: caf\u00e9"),
                    reply(connection, OK));
            result(sent);
        }
    }

    @Test
    void aCallAfterReopeningGetsANewConnection() throws IOException {
        Future<Response> first = sendRaw();
        try (Socket former = raw.accept()) {
            reply(former, OK);
            result(first);
            transport.reopen(new Address("127.0.0.1", raw.getLocalPort(), false));
            assertEquals(-1, former.getInputStream().read());
        }
        Future<Response> second = sendRaw();
        try (Socket connection = raw.accept()) {
            transport.reopen(new Address("127.0.0.1", raw.getLocalPort(), false));
            reply(connection, OK);
            assertEquals(200, result(second).status(), "a call in progress goes on");
        }
    }

    /** A replica that stops resets its connections. The client retries, so that must not look like an error of the program. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResetFailsTheCallAndLogsNothing(boolean isReplyBegun) throws IOException {
        try (CapturedLog log = new CapturedLog("io.vertx.core.net");
                CapturedLog httpLog = new CapturedLog("io.vertx.core.http")) {
            Future<Response> sent = sendRaw();
            try (Socket connection = raw.accept()) {
                reply(connection, isReplyBegun ? OK.substring(0, OK.length() - 1) : "");
                connection.setSoLinger(true, 0);
            }
            assertFalse(failure(sent) instanceof NotSentException);
            result(transport.close());
            assertEquals(List.of(), log.messages());
            assertEquals(List.of(), httpLog.messages());
        }
    }

    @Test
    void aHeaderCannotHaveALineBreak() {
        assertThrows(IllegalArgumentException.class, () -> sendRaw(HttpMethod.PUT, Map.of("A", "b\r\nC: d"), null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    200 | ok | HTTP/1.1 200 OK~content-length:2~~ok
                    200 | ok | HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1;a=b~o~01~k~0~Trailer: t~~
                    200 | ok | HTTP/1.1 103 Early Hints~Link: x~~HTTP/1.1 200 OK~Content-Length: 2~~ok
                    204 | '' | HTTP/1.1 204 No Content~~
                    304 | '' | HTTP/1.1 304 Not Modified~Content-Length: 2~~
                    307 | go | HTTP/1.1 307 Redirect~Location: /other~Content-Length: 2~~go
                    401 | no | HTTP/1.1 401 Unauthorized~WWW-Authenticate: Bearer~Content-Length: 2~~no
                    503 | no | HTTP/1.1 503 ~Retry-After: 0~Content-Length: 2~~no
                    """)
    void everyReplyIsTheAnswerAndItsConnectionCarriesTheNextCall(int status, String body, String reply)
            throws IOException {
        Future<Response> first = sendRaw();
        try (Socket connection = raw.accept()) {
            reply(connection, reply.replace("~", "\r\n"));
            assertEquals(status, result(first).status());
            assertEquals(body, result(first).body().toString());
            Future<Response> second = sendRaw();
            assertTrue(reply(connection, OK).contains("put /v1/x http/1.1"));
            assertEquals("ok", result(second).body().toString());
        }
    }

    @Test
    void aBodyWithoutALengthEndsWithItsConnection() throws IOException {
        Future<Response> sent = sendRaw();
        try (Socket connection = raw.accept()) {
            reply(connection, "HTTP/1.0 200 OK\r\n\r\nok");
        }
        assertEquals("ok", result(sent).body().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "HTTP/1.1 200 OK~Content-",
                "HTTP/1.1 200 OK~Content-Length: 3~~ok",
                "HTTP/1.1 200 OK~Content-Length: -1~~ok",
                "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~ok~",
                "HTTP/1.1 200 OK~Transfer-Encoding: chunked~~two~ok~0~~",
                "SSH-2.0-OpenSSH~"
            })
    void aWriteWithoutAWholeReplyMayHaveArrivedAndIsNotRepeated(String reply) throws IOException {
        Future<Response> first = sendRaw();
        Future<Response> second;
        try (Socket connection = raw.accept()) {
            reply(connection, OK);
            result(first);
            second = sendRaw();
            reply(connection, reply.replace("~", "\r\n"));
        }
        assertFalse(failure(second) instanceof NotSentException);
        Future<Response> third = sendRaw(HttpMethod.GET, Map.of(), null);
        try (Socket connection = raw.accept()) {
            assertTrue(reply(connection, OK).contains("get /v1/x http/1.1"));
            result(third);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConnectionThatTheReplicaEndsIsClosed(boolean isAnnounced) throws IOException {
        Future<Response> sent = sendRaw();
        try (Socket connection = raw.accept()) {
            reply(connection, isAnnounced ? OK.replace("OK", "OK\r\nConnection: close") : OK);
            result(sent);
            if (!isAnnounced) {
                connection.shutdownOutput();
            }
            assertEquals(-1, connection.getInputStream().read());
        }
    }

    @Test
    void aRefusalArrivesWhileTheBodyIsStillBeingWritten() throws IOException {
        Future<Response> sent = sendRaw(HttpMethod.PUT, Map.of(), Buffer.buffer(new byte[16 << 20]));
        try (Socket connection = raw.accept()) {
            reply(connection, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n");
            assertEquals(413, result(sent).status());
        }
    }

    @Test
    void aCallThatNobodyWaitsForEndsAtTheReplica() throws IOException {
        Promise<Void> end = Promise.promise();
        Address address = new Address("127.0.0.1", raw.getLocalPort(), false);
        Push push = new Push(interim -> {}, end.future(), () -> {});
        Future<Response> sent = transport.send(
                new Call(address, Lane.WAIT, HttpMethod.GET, "/", Map.of(), null, PATIENT_MS).with(PATIENT_MS, push));
        try (Socket connection = raw.accept()) {
            reply(connection, "");
            end.fail("cancelled");
            assertEquals(-1, connection.getInputStream().read());
            assertFalse(failure(sent) instanceof NotSentException);
        }
    }

    @Test
    void aCallThatTheClosingEndsMayHaveArrived() throws Exception {
        Future<Response> sent = transport.send(call(Lane.CALL, "/hang", null, PATIENT_MS));
        hanging.take();
        result(transport.close());
        assertFalse(failure(sent) instanceof NotSentException);
    }

    @Test
    void carriesMethodPathHeadersAndBodyAndGivesRefusalsAsAnswers() throws Exception {
        Response response = result(transport.send(call(Lane.CALL, "/v1/x?y=1", Buffer.buffer("{}"), 5_000)));
        assertEquals("PUT /v1/x?y=1 k {}", heard.take());
        assertEquals(409, response.status());
        assertFalse(response.succeeded());
        assertEquals(7, response.number("lockservice-epoch", -1));
        assertEquals(-1, response.number("Retry-After", -1));
        assertEquals("x", response.json().path("code").asText());
    }

    @Test
    @Needs(IPV6)
    void anIpv6AddressStandsInBracketsInTheHostHeader() throws Exception {
        HttpServer ipv6 = result(vertx.createHttpServer()
                .requestHandler(request -> request.response().end(request.getHeader("Host")))
                .listen(0, "::1"));
        Address address = Address.parse("http://[::1]:" + ipv6.actualPort());
        Call call = new Call(address, Lane.CALL, HttpMethod.GET, "/", Map.of(), null, 5_000);
        assertEquals(
                "[::1]:" + ipv6.actualPort(),
                result(transport.send(call)).body().toString());
    }

    @Test
    void aRefusedConnectionMeansThatNothingWasSent() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0)) {
            port = socket.getLocalPort();
        }
        Call lost =
                new Call(new Address("127.0.0.1", port, false), Lane.CALL, HttpMethod.GET, "/", Map.of(), null, 5_000);
        String message = String.valueOf(assertInstanceOf(NotSentException.class, failure(transport.send(lost)))
                .getMessage());
        // Windows adds words of its own.
        assertEquals(
                "cannot reach " + lost.address() + ": Connection refused: /127.0.0.1:" + port,
                message.replaceFirst(": (no further information|getsockopt)", ""));
    }

    @Test
    void anAnswerThatDoesNotComeIsATimeoutThatMayHaveArrived() {
        // On a busy machine, the time may be over before there is a connection.
        Throwable late = until(
                "a call is sent",
                () -> failure(transport.send(call(Lane.CALL, "/hang", null, 200))),
                why -> !(why instanceof NotSentException));
        assertInstanceOf(TimeoutException.class, late);
    }

    @Test
    void aConnectionThatBreaksMayHaveCarriedTheCall() throws Exception {
        Future<Response> broken = transport.send(call(Lane.CALL, "/hang", null, 20_000));
        result(hanging.take().connection().close());
        assertFalse(failure(broken) instanceof NotSentException);
    }

    @Test
    void aKeepAliveDoesNotWaitForOtherCalls() throws Exception {
        Future<Response> call = transport.send(call(Lane.CALL, "/hang", null, 20_000));
        Future<Response> wait = transport.send(call(Lane.WAIT, "/hang", null, 20_000));
        hanging.take();
        hanging.take();
        result(transport.send(call(Lane.KEEP_ALIVE, "/keepalive", null, 5_000)));
        assertFalse(call.isComplete());
        assertFalse(wait.isComplete());
    }
}
