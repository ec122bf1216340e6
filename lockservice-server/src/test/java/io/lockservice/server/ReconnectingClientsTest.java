package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All clients are connected to the leader when it stops, so all of them connect to another replica at the same moment. */
@Timeout(120)
@Tag("slow")
class ReconnectingClientsTest {
    private static final int CLIENTS = 500;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void noneLosesItsSessionOrItsLock(@TempDir Path directory) throws Exception {
        try (LocalCell cell = new LocalCell(directory, 3, "")) {
            cell.start(1, 2, 3);
            cell.awaitReady(1, 2, 3);
            int leader = new JsonObject(cell.send(1, "GET", "/v1/cell", "").body()).getInteger("leader");
            String before = cell.replica(leader).url();
            String after = cell.replica(leader % 3 + 1).url();

            List<String> sessions = all(IntStream.range(0, CLIENTS)
                            .mapToObj(i -> send(before, "POST", "/v1/sessions", "{}", ""))
                            .toList())
                    .stream()
                    .map(opened -> new JsonObject(opened.body()).getString("session"))
                    .toList();
            assertServed(IntStream.range(0, CLIENTS)
                    .mapToObj(i -> send(before, "PUT", "/v1/locks/ls/test/" + i, "", sessions.get(i)))
                    .toList());
            List<CompletableFuture<HttpResponse<String>>> waiting = sessions.stream()
                    .map(session -> keepAlive(before, session, 60_000))
                    .toList();
            List<CompletableFuture<HttpResponse<String>>> again = IntStream.range(0, CLIENTS)
                    .mapToObj(i -> waiting.get(i)
                            .handle((answer, closed) -> sessions.get(i))
                            .thenCompose(session -> keepAlive(after, session, 0)))
                    .toList();
            cell.stop(leader);

            assertServed(again);
            String locks = send(after, "GET", "/v1/locks?prefix=/ls/test&limit=1000", "", "")
                    .get(60, TimeUnit.SECONDS)
                    .body();
            assertEquals(CLIENTS, new JsonObject(locks).getJsonArray("locks").size(), "all locks are still held");
        }
    }

    private CompletableFuture<HttpResponse<String>> keepAlive(String replica, String session, long waitMs) {
        return send(replica, "POST", "/v1/sessions/" + session + "/keepalive", "{\"waitMs\":" + waitMs + "}", "");
    }

    /** Each request that is in progress has a connection of its own. */
    private CompletableFuture<HttpResponse<String>> send(
            String replica, String method, String path, String body, String session) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(replica + path))
                .header("Lockservice-Timeout-Ms", "60000")
                .method(method, BodyPublishers.ofString(body));
        if (!session.isEmpty()) {
            request.header("Lockservice-Session", session);
        }
        return http.sendAsync(request.build(), BodyHandlers.ofString());
    }

    private static void assertServed(List<CompletableFuture<HttpResponse<String>>> answers) throws Exception {
        for (HttpResponse<String> answer : all(answers)) {
            assertEquals(200, answer.statusCode(), answer.body());
        }
    }

    private static <T> List<T> all(List<CompletableFuture<T>> results) throws Exception {
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
        return results.stream().map(CompletableFuture::join).toList();
    }
}
