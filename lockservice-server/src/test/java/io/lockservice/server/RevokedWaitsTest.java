package io.lockservice.server;

import static io.lockservice.server.TokenCell.OPERATOR;
import static io.lockservice.server.TokenCell.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that wait end with their proof or right, although nothing else happens. */
@Timeout(60)
final class RevokedWaitsTest {
    private static final String LOCK = "/v1/locks/ls/local/job";
    private static final String WAIT = "{\"waitMs\":40000}";
    private static final String KEEP = "{\"waitMs\":40000,\"keepPlace\":true}";

    private static TokenCell cell;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cell = new TokenCell(directory, "alice", "bob");
    }

    @AfterAll
    static void stop() {
        cell.close();
    }

    /** Returns once the stream has begun. */
    private static Stream<String> stream(String who, String path) {
        return await(cell.begin(BodyHandlers.ofLines(), who, "GET", path, "", "Accept", "text/event-stream"))
                .body();
    }

    private static void assertEndsWith(String code, Stream<String> stream) {
        String text = stream.collect(Collectors.joining("\n"));
        assertTrue(text.contains("event: problem") && text.contains("\"code\":\"" + code + "\""), text);
    }

    private static String revision() {
        return await(cell.begin(OPERATOR, "GET", "/v1/cell", ""))
                .headers()
                .firstValue("Lockservice-Revision")
                .orElseThrow();
    }

    private static void awaitWaiters(int count) {
        LocalReplicas.await(
                count + " wait for the lock",
                () -> new JsonObject(cell.must(OPERATOR, "GET", LOCK, ""))
                                .getJsonArray("waiters")
                                .size()
                        == count);
    }

    private static void askOnChannel(String who, String body, String[] session) {
        WebSocket channel = await(HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .header("Authorization", "Bearer token-of-" + who)
                .subprotocols("lockservice.v1")
                .buildAsync(URI.create(cell.url().replace("http", "ws") + "/v1/channel"), new WebSocket.Listener() {}));
        JsonObject message = new JsonObject()
                .put("id", 1)
                .put("method", "PUT")
                .put("path", LOCK)
                .put("headers", new JsonObject().put(session[0], session[1]))
                .put("body", new JsonObject(body));
        await(channel.sendText(message.encode(), true));
    }

    @Test
    void allThatWaitsEndsWithItsTokenAndOthersGoOn() throws Exception {
        String[] holder = cell.session(OPERATOR);
        cell.must(OPERATOR, "PUT", LOCK, "", holder);
        String[] caching = cell.session(OPERATOR, "{\"leaseMs\":60000,\"cache\":true}");
        cell.must(OPERATOR, "PUT", "/v1/files/ls/local/cached", "old");
        cell.must(OPERATOR, "GET", "/v1/files/ls/local/cached?cache=true", "", caching);

        String keepAlive = "/v1/sessions/" + cell.session("bob")[1] + "/keepalive";
        List<CompletableFuture<HttpResponse<String>>> reads = List.of(
                cell.begin("bob", "POST", keepAlive, WAIT),
                cell.begin("bob", "GET", "/v1/events?name=/ls/local/quiet&waitMs=40000", ""),
                cell.begin("bob", "GET", "/v1/services/quiet?waitMs=40000&since=" + revision(), ""));
        List<CompletableFuture<HttpResponse<String>>> writes = List.of(
                cell.begin("bob", "PUT", "/v1/files/ls/local/cached", "new"),
                cell.begin("bob", "PUT", LOCK, WAIT, cell.session("bob")),
                cell.begin("bob", "PUT", LOCK, KEEP, cell.session("bob")));
        askOnChannel("bob", WAIT, cell.session("bob"));
        askOnChannel("bob", KEEP, cell.session("bob"));
        Stream<String> events = stream("bob", "/v1/events?name=/ls/local/quiet");
        Stream<String> instances = stream("bob", "/v1/services/quiet");
        awaitWaiters(4);
        CompletableFuture<HttpResponse<String>> alices = cell.begin("alice", "PUT", LOCK, KEEP, cell.session("alice"));
        awaitWaiters(5);

        cell.tokens("alice");
        reads.forEach(each -> assertEquals(401, await(each).statusCode()));
        for (CompletableFuture<HttpResponse<String>> each : writes) {
            assertEquals(401, await(each).statusCode());
            assertEquals(List.of("unknown"), await(each).headers().allValues("Lockservice-Outcome"));
        }
        assertEndsWith("unauthenticated", events);
        assertEndsWith("unauthenticated", instances);
        awaitWaiters(1);
        assertFalse(alices.isDone());

        cell.must(OPERATOR, "DELETE", LOCK, "", holder);
        assertEquals(200, await(alices).statusCode());
        cell.must(OPERATOR, "DELETE", "/v1/sessions/" + caching[1], "");
        assertEquals("old", cell.must(OPERATOR, "GET", "/v1/files/ls/local/cached", ""));
    }

    @Test
    void aWriteThatTimesOutNamesTheReaderThatHangs() {
        String[] caching = cell.session("alice", "{\"client\":\"dashboard\",\"leaseMs\":60000,\"cache\":true}");
        cell.must(OPERATOR, "PUT", "/v1/files/ls/local/hung", "old");
        cell.must("alice", "GET", "/v1/files/ls/local/hung?cache=true", "", caching);
        HttpResponse<String> late =
                await(cell.begin(OPERATOR, "PUT", "/v1/files/ls/local/hung", "new", "Lockservice-Timeout-Ms", "1000"));
        assertEquals(503, late.statusCode());
        assertTrue(late.body().contains("the client 'dashboard' of the principal 'alice'"), late.body());
        cell.must("alice", "DELETE", "/v1/sessions/" + caching[1], "", caching);
    }

    @Test
    void aWatchEndsWithItsRightToRead() {
        cell.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/readers?parents=true", "alice");
        for (String name : List.of("secret", "services/secret")) {
            cell.must(OPERATOR, "PUT", "/v1/nodes/ls/local/" + name, "{\"parents\":true}");
            cell.must(OPERATOR, "PUT", "/v1/acls/ls/local/" + name, "{\"read\":\"readers\"}");
        }
        Stream<String> instances = stream("alice", "/v1/services/secret");
        List<CompletableFuture<HttpResponse<String>>> polls = List.of(
                cell.begin("alice", "GET", "/v1/events?name=/ls/local/secret&waitMs=40000", ""),
                cell.begin("alice", "GET", "/v1/services/secret?waitMs=40000&since=" + revision(), ""));
        Stream<String> events = stream("alice", "/v1/events?name=/ls/local/secret");

        cell.must(OPERATOR, "PUT", "/v1/files/ls/local/acl/readers", "nobody");
        polls.forEach(each -> assertEquals(403, await(each).statusCode()));
        assertEndsWith("permission-denied", events);
        assertEndsWith("permission-denied", instances);
    }
}
