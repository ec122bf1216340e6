package io.lockservice.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.api.ClientCall;
import io.lockservice.api.Content;
import io.lockservice.api.ProblemCode;
import io.lockservice.api.Reply;
import io.lockservice.api.Request;
import io.lockservice.api.SessionOwner;
import io.lockservice.api.StaticToken;
import io.lockservice.api.event.EventPosition;
import io.lockservice.server.admission.AnonymousCallers;
import io.lockservice.server.channel.ChannelClient;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.CellConfig.Security;
import io.lockservice.server.config.ConfigException;
import io.lockservice.server.http.resource.ChannelResource;
import io.lockservice.server.security.Authenticator;
import io.lockservice.server.security.Identity;
import io.lockservice.server.security.Identity.Credentials;
import io.lockservice.server.tls.ReplicaTls;
import io.lockservice.server.tls.TestAuthority;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who callers are, with the credentials that a cell accepts. */
@Timeout(60)
@Tag("long")
final class AuthenticationTest {
    private static final String ALICE = "Authorization: Bearer token-of-alice";
    private static final String BOB = "Authorization: Bearer token-of-bob";
    private static final Content CONTENT = new Content("content".getBytes(StandardCharsets.UTF_8));
    private static final String OPERATOR = "Authorization: bearer token-of-operator";

    @TempDir
    private Path directory;

    private Path tokens;

    @BeforeEach
    void writeTokens() throws IOException {
        tokens = directory.resolve("tokens.txt");
        write("alice", "bob", "operator");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/v1/whoami",
                "/v1/cell",
                "/v1/cell/history",
                "/v1/cell/checkpoint",
                "/v1/channel",
                "/v1/events?name=/ls/paris/a",
                "/v1/files/ls/paris/a",
                "/v1/services/web",
                "/metrics",
                "/healthy",
                "/v1/nothing"
            })
    void everyRequestNeedsCredentials(String target) {
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            Wire.Response response = server.get(target);
            assertEquals(
                    "401 unauthenticated",
                    response.status() + " " + response.json().getString("code"));
            assertEquals("Bearer", response.header("WWW-Authenticate"));
            String detail = response.json().getString("detail");
            assertTrue(detail.contains("send Authorization: Bearer with a token"), detail);
            assertEquals(0, server.replica.calls());
        }
    }

    @Test
    void aRequestForAnotherCellIsNotToldThatItsTokenIsWrong() {
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            Wire.Response response =
                    server.get("/v1/whoami", "Authorization: Bearer other", "Lockservice-Cell-Id: 0123456789abcdef");
            assertEquals("wrong-cell-id", response.json().getString("code"));
        }
    }

    @Test
    void eachRequestOnAChannelCountsForAnAnonymousCaller() {
        try (HttpApiFixture server = new HttpApiFixture(callers(true));
                ChannelClient channel = new ChannelClient(server.url())) {
            for (int i = 0; i < 3; i++) {
                assertEquals(200, channel.get("/v1/whoami").status());
            }
            // The handshake is a request too, and names the program for all.
            assertEquals(
                    List.of(4L),
                    server.admission().anonymous().seen().stream()
                            .map(AnonymousCallers.Seen::requests)
                            .toList());
        }
    }

    @Test
    void probesExplanationsAndTheFilesOfTheConsoleAreForEverybody() {
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            assertEquals(200, server.get("/health/live").status());
            assertEquals(200, server.get("/health/ready").status());
            assertEquals(200, server.get("/problems/unauthenticated").status());
            assertEquals(200, server.get("/").status());
            assertEquals(200, server.get("/console/app.js").status());
            assertEquals(204, server.send("OPTIONS", "/v1/cell", "").status());
            assertEquals(405, server.send("POST", "/health/live", "").status());
            for (String mistyped : List.of("/health/lives", "/problems/a/b", "/console/a/b")) {
                assertEquals(404, server.get(mistyped).status(), mistyped);
            }
            for (String other : List.of("/health/../metrics", "/console/../v1/cell", "/problems/%2E%2E/metrics")) {
                assertEquals(404, server.get(other).status(), other);
            }
            for (String guarded : List.of("/metrics", "//metrics", "/openapi.yaml/x", "/v1/nothing")) {
                assertEquals(401, server.get(guarded).status(), guarded);
            }
        }
    }

    @Test
    void theAuditLogHasNoSecretIdEvenIfTheRequestHasNoRoute() {
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            for (String path : List.of(
                    "/v1/sessions/secret/keepalive",
                    "/v1/sessions/secret/typo",
                    "/v1/handles/secret/",
                    "/proxy/v1/sessions/sabcdefghijkmnpqrstuvwxyz2/keepalive")) {
                assertEquals(401, server.get(path).status());
            }
            assertEquals(
                    List.of("/v1/sessions", "/v1/sessions", "/v1/handles", "/proxy/v1/sessions/.../keepalive"),
                    server.audited.stream().map(line -> line.split(" ", -1)[3]).toList());
        }
    }

    @Test
    void aTokenTellsWhoMakesTheRequest() {
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            server.replica.refuse(ProblemCode.NO_SUCH_NODE);
            assertEquals(
                    new JsonObject(
                            "{\"principal\":\"alice\",\"operator\":false,\"proof\":\"token\",\"remainingMs\":null}"),
                    server.get("/v1/whoami", ALICE).json());
            assertEquals(true, server.get("/v1/whoami", OPERATOR).json().getBoolean("operator"));

            server.send("PUT", "/v1/files/ls/paris/a", "x", ALICE, "Idempotency-Key: k");
            assertEquals("alice", server.replica.next().call().principal());
            server.send("PUT", "/v1/files/ls/paris/a", "x", BOB, "Idempotency-Key: k");
            assertEquals("bob", server.replica.next().call().principal());
            server.send("PUT", "/v1/files/ls/paris/a", "x", OPERATOR);
            assertEquals(
                    ClientCall.operator("operator"),
                    server.replica.next().call().principal());
        }
    }

    @Test
    void anOpenCellStillRefusesAWrongProof() {
        try (HttpApiFixture server = new HttpApiFixture(callers(true))) {
            JsonObject anybody = server.get("/v1/whoami").json();
            assertEquals(
                    "anonymous none true",
                    anybody.getString("principal") + " " + anybody.getString("proof") + " "
                            + anybody.getBoolean("operator"));
            assertEquals("alice", server.get("/v1/whoami", ALICE).json().getString("principal"));
            for (String wrong : List.of("Bearer other", "Bearer ", "Basic YTpi", "token-of-alice")) {
                Wire.Response refused = server.get("/v1/whoami", "Authorization: " + wrong);
                assertEquals(401, refused.status(), wrong);
                assertFalse(refused.text().contains("token-of-alice"), refused.text());
            }
        }
    }

    @Test
    void aCellWithoutProofsIgnoresThem() {
        try (HttpApiFixture server = new HttpApiFixture(Authenticator.EVERYBODY)) {
            assertEquals("anonymous", server.get("/v1/whoami", ALICE).json().getString("principal"));
        }
    }

    @Test
    void tokensCanBeAddedAndDeletedWhileTheServerRuns() throws IOException {
        Authenticator callers = callers(false);
        try (HttpApiFixture server = new HttpApiFixture(callers)) {
            write("bob", "carol");
            callers.refresh();
            assertEquals(401, server.get("/v1/whoami", ALICE).status());
            assertEquals(200, server.get("/v1/whoami", BOB).status());
            assertEquals(
                    200,
                    server.get("/v1/whoami", "Authorization: Bearer token-of-carol")
                            .status());

            Files.writeString(tokens, "this is no hash\n");
            callers.refresh();
            assertEquals(200, server.get("/v1/whoami", BOB).status(), "the previous content is still used");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTokenThatIsReassignedLosesItsFormerIdentity(boolean keepsOldLine) throws IOException {
        Authenticator callers = callers(false);
        Identity before = Objects.requireNonNull(callers.identify("Bearer token-of-alice", null));
        assertTrue(callers.accept(before, 0));
        String oldLine =
                keepsOldLine ? StaticToken.of("alice", "token-of-alice").line() + "\n" : "";
        Files.writeString(
                tokens, oldLine + StaticToken.of("app", "token-of-alice").line());
        callers.refresh();
        assertFalse(callers.accept(before, 0));
        assertTrue(callers.accept(Objects.requireNonNull(callers.identify("Bearer token-of-alice", null)), 0));
    }

    @Test
    void aFileThatHasLostAllItsTokensLogsAWarning() throws IOException {
        Authenticator callers = callers(false);
        List<LogRecord> logged = new ArrayList<>();
        Logger log = Logger.getLogger(Authenticator.class.getName());
        log.setFilter(logged::add);
        try {
            Files.writeString(tokens, "");
            assertEquals(List.of(), callers.reload());
        } finally {
            log.setFilter(null);
        }
        assertEquals(
                List.of(Level.WARNING), logged.stream().map(LogRecord::getLevel).toList());
    }

    @Test
    void aFileOfTokensMayBePutTogetherFromFilesOfWindows() throws IOException {
        String alice = "\ufeff" + StaticToken.of("alice", "one").line() + "\r\n";
        Files.writeString(
                tokens, alice + "\ufeff" + StaticToken.of("bob", "two").line() + "\r\n");
        assertEquals(
                "alice",
                Objects.requireNonNull(callers(false).identify("Bearer one", null))
                        .principal());
        assertEquals(
                "bob",
                Objects.requireNonNull(callers(false).identify("Bearer two", null))
                        .principal());
    }

    @Test
    void sessionsAndHandlesOfOthersAreRefused() {
        String bobs = SessionOwner.id("s1", "bob");
        try (HttpApiFixture server = new HttpApiFixture(callers(false))) {
            for (Wire.Response refused : List.of(
                    server.send("PUT", "/v1/locks/ls/paris/a", "", ALICE, "Lockservice-Session: " + bobs),
                    server.send("POST", "/v1/sessions/" + bobs + "/keepalive", "", ALICE),
                    server.send("DELETE", "/v1/sessions/" + bobs, "", ALICE),
                    server.get("/v1/sessions/" + bobs, ALICE),
                    server.get("/v1/files/ls/paris/a?handle=" + bobs + ".h1", ALICE),
                    server.send("DELETE", "/v1/handles/" + bobs + ".h1", "", ALICE),
                    server.get("/v1/cell/checkpoint", ALICE),
                    server.send("POST", "/v1/cell/leader", "", ALICE))) {
                assertEquals(403, refused.status(), refused.text());
            }
            assertEquals(0, server.replica.calls());
            assertEquals(
                    2,
                    server.send("DELETE", "/v1/sessions/" + bobs, "", OPERATOR).status() / 100);
        }
    }

    @Test
    void aCertificateTellsWhoMakesTheRequest() throws Exception {
        TestAuthority authority = new TestAuthority("authority");
        CellConfig.Tls files = authority.replicas(directory, true, 1);
        Authenticator callers =
                Authenticator.of(CellConfig.of("paris", List.of()).withTls(files));
        try (HttpApiFixture server = new HttpApiFixture(ReplicaTls.open(files, 1), callers)) {
            assertEquals("operator", whoami(authority, server, "operator").getString("principal"));
            JsonObject replica = whoami(authority, server, "replica-2");
            assertEquals("replica-2 false", replica.getString("principal") + " " + replica.getBoolean("operator"));
            long leftMs = replica.getLong("remainingMs");
            assertTrue(leftMs > 0 && leftMs <= 3_600_000, replica.toString());
            assertEquals("unauthenticated", whoami(authority, server, null).getString("code"));
            assertEquals(
                    "unauthenticated", whoami(authority, server, "anonymous").getString("code"));
            String unclear = whoami(authority, server, "shop,CN=operator").getString("detail");
            assertTrue(unclear.contains("needs exactly one common name"), unclear);
        }
    }

    @Test
    void aJwtTellsWhoMakesTheRequest() throws Exception {
        TestIssuer issuer = TestIssuer.ONE;
        Path keys = issuer.writeKeys(directory);
        try (HttpApiFixture server = new HttpApiFixture(callers(keys))) {
            server.replica.refuse(ProblemCode.NO_SUCH_NODE);
            String alice = "Authorization: Bearer " + issuer.sign("alice", 60);
            // The first request waits for the check of the signature, and the second does not.
            for (int i = 0; i < 2; i++) {
                server.send("PUT", "/v1/files/ls/paris/a", "content", alice);
                ClientCall call = server.replica.next().call();
                assertEquals("alice", call.principal());
                assertEquals(CONTENT, ((Request.WriteFile) call.request()).content());
            }
            JsonObject whoami = server.get("/v1/whoami", alice).json();
            assertEquals("jwt", whoami.getString("proof"));
            long leftMs = whoami.getLong("remainingMs");
            assertTrue(leftMs > 60_000 && leftMs <= 120_000, "with the leeway: " + leftMs);
            // The clocks differ by less than the leeway.
            assertEquals(
                    200,
                    server.get("/v1/whoami", "Authorization: Bearer " + issuer.sign("alice", -30))
                            .status());
        }
    }

    @Test
    void wrongJwtsAreRefused() throws Exception {
        TestIssuer issuer = TestIssuer.ONE;
        TestIssuer other = TestIssuer.OTHER;
        Map<String, String> refused = Map.of(
                issuer.sign("alice", -61),
                "has expired",
                issuer.unsigned("alice"),
                "has no valid signature",
                issuer.unsigned("alice").replaceFirst("\\.$", ""),
                "is not known here",
                other.sign("alice", 60),
                "has no valid signature",
                issuer.sign(issuer.claims("alice", 60).put("aud", "mail")),
                "is not for the audience 'lockservice'",
                issuer.sign(issuer.claims("alice", 60).put("iss", "mail")),
                "is not from the issuer",
                issuer.sign(issuer.claims("alice", 60).putNull("exp")),
                "has no time at which it expires",
                issuer.sign("anonymous", 60),
                "has a subject that has a special meaning",
                issuer.sign("replica-1", 60),
                "has a subject that is the name of a replica",
                "a.b.c",
                "has no valid signature");
        try (HttpApiFixture server = new HttpApiFixture(callers(issuer.writeKeys(directory)))) {
            refused.forEach((token, reason) -> {
                Wire.Response response =
                        server.send("PUT", "/v1/files/ls/paris/a", "x", "Authorization: Bearer " + token);
                assertEquals(401, response.status());
                String detail = response.json().getString("detail");
                assertTrue(detail.contains(reason), reason + ": " + detail);
                assertFalse(detail.contains(token), detail);
            });
            assertEquals(0, server.replica.calls());
        }
    }

    @Test
    void theKeysOfJwtsCanChangeWhileTheServerRuns() throws Exception {
        TestIssuer before = TestIssuer.ONE;
        TestIssuer after = TestIssuer.OTHER;
        Authenticator callers = callers(before.writeKeys(directory));
        try (HttpApiFixture server = new HttpApiFixture(callers)) {
            String old = "Authorization: Bearer " + before.sign("alice", 60);
            assertEquals(200, server.get("/v1/whoami", old).status());
            after.writePem(directory);
            callers.refresh();
            assertEquals(401, server.get("/v1/whoami", old).status());
            assertEquals(
                    200,
                    server.get("/v1/whoami", "Authorization: Bearer " + after.sign("alice", 60))
                            .status());
        }
    }

    @Test
    void aJwtStaysAcceptedUntilItsOwnKeyIsGone() throws Exception {
        TestIssuer own = TestIssuer.ONE;
        TestIssuer next = TestIssuer.OTHER;
        Authenticator callers = callers(own.writeKeys(directory));
        Identity alice = callers.check("Bearer " + own.sign("alice", 60));
        own.writeKeys(directory, next);
        callers.reload();
        Identity bob = callers.check("Bearer " + next.sign("bob", 60));
        assertTrue(callers.accept(alice, 0));
        next.writePem(directory);
        callers.reload();
        assertFalse(callers.accept(alice, 0));
        assertTrue(callers.accept(bob, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"keys\":[]}", "{\"keys\":[{\"kty\":\"oct\",\"k\":\"c2VjcmV0\"}]}", "nothing"})
    void aFileWithoutPublicKeysIsRefused(String content) throws IOException {
        Path keys = Files.writeString(directory.resolve("jwks.json"), content);
        String problem = String.valueOf(
                assertThrows(ConfigException.class, () -> callers(keys)).getMessage());
        assertTrue(problem.contains("security.jwt.keys: has no public key for signatures"), problem);
    }

    private static Authenticator callers(Path jwtKeys) {
        CellConfig.Jwt jwt = new CellConfig.Jwt(jwtKeys, TestIssuer.NAME, "lockservice", 60_000);
        return Authenticator.of(
                CellConfig.of("paris", List.of()).withSecurity(new Security(false, Set.of("operator"), null, jwt)));
    }

    private static JsonObject whoami(TestAuthority authority, HttpApiFixture server, @Nullable String name)
            throws Exception {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(authority.trustedBy(name == null ? null : authority.sign(name)))
                .build();
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.url() + "/v1/whoami")).build();
        return new JsonObject(client.send(request, BodyHandlers.ofString()).body());
    }

    @Test
    void aChannelEndsWithTheTokenOfItsClient() throws Exception {
        Authenticator callers = callers(false);
        try (HttpApiFixture server = new HttpApiFixture(callers)) {
            CompletableFuture<Integer> closed = openChannel(server, "token-of-alice");
            write("bob");
            callers.refresh();
            assertEquals(1001, closed.get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void aChannelEndsWithTheKeysOfItsJwt() throws Exception {
        TestIssuer issuer = TestIssuer.ONE;
        Authenticator callers = callers(issuer.writeKeys(directory));
        try (HttpApiFixture server = new HttpApiFixture(callers)) {
            CompletableFuture<Integer> closed = openChannel(server, issuer.sign("alice", 60));
            TestIssuer.OTHER.writeKeys(directory);
            callers.refresh();
            assertEquals(1001, closed.get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void aStreamSendsNothingAfterTheProofOfItsClientHasEnded() throws Exception {
        Authenticator callers = callers(false);
        try (HttpApiFixture server = new HttpApiFixture(callers)) {
            server.replica.answer(call -> new Reply.EventPage(List.of(), EventPosition.after(42), true));
            HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/v1/events?name=/ls/paris/a"))
                    .header("Authorization", "Bearer token-of-alice")
                    .header("Accept", "text/event-stream")
                    .build();
            // The headers arrive when the stream begins, the text is complete when it ends.
            HttpResponse<InputStream> stream = HttpClient.newHttpClient().send(request, BodyHandlers.ofInputStream());
            write("bob");
            callers.refresh();
            server.replica.happen();
            String text = new String(stream.body().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(text.contains("\"code\":\"unauthenticated\""), text);
        }
    }

    @Test
    void aProofCountsUntilItExpires() {
        Identity caller = new Identity("alice", false, Credentials.CERTIFICATE, 1_000);
        assertTrue(callers(false).accept(caller, 999));
        assertFalse(callers(false).accept(caller, 1_000));
    }

    /** Opens a channel of alice. The result is the code with which the server closes it. */
    private static CompletableFuture<Integer> openChannel(HttpApiFixture server, String token) throws Exception {
        server.replica.refuse(ProblemCode.NO_SUCH_NODE);
        CompletableFuture<Integer> closed = new CompletableFuture<>();
        WebSocket channel = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Authorization", "Bearer " + token)
                .subprotocols(ChannelResource.PROTOCOL)
                .buildAsync(URI.create("ws://127.0.0.1:" + server.port() + "/v1/channel"), new WebSocket.Listener() {
                    @Override
                    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
                        closed.complete(code);
                        return null;
                    }
                })
                .get(20, TimeUnit.SECONDS);
        var _ = channel.sendText("{\"id\":1,\"method\":\"PUT\",\"path\":\"/v1/files/ls/paris/a\"}", true);
        assertEquals("alice", server.replica.next().call().principal());
        return closed;
    }

    @Test
    void everyReplicaTellsWhetherTheCellIsOpen() {
        assertTrue(callers(true).areAnonymous());
        assertFalse(callers(false).areAnonymous());
        assertTrue(Authenticator.EVERYBODY.areAnonymous());
        assertNull(Security.DEFAULT.tokens());
    }

    private Authenticator callers(boolean open) {
        return Authenticator.of(
                CellConfig.of("paris", List.of()).withSecurity(new Security(open, Set.of("operator"), tokens, null)));
    }

    private void write(String... principals) throws IOException {
        StringBuilder text = new StringBuilder("# the tokens of this test\n\n");
        for (String each : principals) {
            text.append(StaticToken.of(each, "token-of-" + each).line()).append('\n');
        }
        Files.writeString(tokens, text);
    }
}
