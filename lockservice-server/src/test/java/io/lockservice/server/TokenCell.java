package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.api.StaticToken;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Three replicas whose callers have tokens. The requests go to a follower. */
final class TokenCell implements AutoCloseable {
    static final String OPERATOR = "operator";

    final LocalReplicas replicas;
    final int asked;
    private final Path directory;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    TokenCell(Path directory, String... principals) throws Exception {
        this("", directory, principals);
    }

    TokenCell(String settings, Path directory, String... principals) throws Exception {
        this.directory = directory;
        tokens(principals);
        replicas = new LocalReplicas(directory, 3, settings + "security: {tokens: tokens.txt}\n");
        replicas.checkWith("token-of-" + OPERATOR);
        replicas.start(1, 2, 3);
        replicas.awaitReady(1, 2, 3);
        asked = replicas.replica(1).status().leader() % 3 + 1;
    }

    /** Only the operator and these principals have tokens from now on. The replicas notice that by themselves. */
    void tokens(String... principals) throws IOException {
        StringBuilder text = new StringBuilder(line(OPERATOR));
        for (String each : principals) {
            text.append(line(each));
        }
        Files.move(
                Files.writeString(directory.resolve("next.txt"), text),
                directory.resolve("tokens.txt"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String line(String principal) {
        return StaticToken.of(principal, "token-of-" + principal).line() + "\n";
    }

    String url() {
        return replicas.replica(asked).url();
    }

    /** {@code headers} are names and values in turn. */
    <T> CompletableFuture<HttpResponse<T>> begin(
            HttpResponse.BodyHandler<T> reader,
            String who,
            String method,
            String path,
            String body,
            String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url() + path))
                .header("Authorization", "Bearer token-of-" + who)
                .header("Lockservice-Timeout-Ms", "30000")
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return http.sendAsync(request.build(), reader);
    }

    CompletableFuture<HttpResponse<String>> begin(
            String who, String method, String path, String body, String... headers) {
        return begin(HttpResponse.BodyHandlers.ofString(), who, method, path, body, headers);
    }

    /** The body of a request that must succeed. */
    String must(String who, String method, String path, String body, String... headers) {
        HttpResponse<String> response = await(begin(who, method, path, body, headers));
        assertEquals(2, response.statusCode() / 100, response.body());
        return response.body();
    }

    /** Opens a session, and returns the header that names it. */
    String[] session(String who, String fields) {
        String id = new JsonObject(must(who, "POST", "/v1/sessions", fields)).getString("session");
        return new String[] {"Lockservice-Session", id};
    }

    String[] session(String who) {
        return session(who, "{\"leaseMs\":600000}");
    }

    static <T> T await(CompletableFuture<T> result) {
        return result.orTimeout(20, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        replicas.close();
    }
}
