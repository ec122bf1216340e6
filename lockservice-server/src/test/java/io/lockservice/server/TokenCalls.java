package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Requests of callers with tokens. They go to a follower of a running cell of three. */
final class TokenCalls {
    static final String OPERATOR = "operator";
    static final String TOKENS = "security: {tokens: tokens.txt}\n";

    private final LocalCell cell;
    final int asked;

    TokenCalls(LocalCell cell) {
        this.cell = cell;
        cell.checkWith(LocalCell.tokenOf(OPERATOR));
        asked = cell.replica(1).status().leader() % 3 + 1;
    }

    String url() {
        return cell.replica(asked).url();
    }

    /** {@code headers} are names and values in turn. */
    <T> CompletableFuture<HttpResponse<T>> begin(
            HttpResponse.BodyHandler<T> reader,
            String who,
            String method,
            String path,
            String body,
            String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        if (!all.contains("Authorization")) {
            all.addAll(List.of("Authorization", "Bearer " + LocalCell.tokenOf(who)));
        }
        if (!all.contains("Lockservice-Timeout-Ms")) {
            all.addAll(List.of("Lockservice-Timeout-Ms", "30000"));
        }
        return cell.begin(
                reader, asked, method, path, body.getBytes(StandardCharsets.UTF_8), all.toArray(String[]::new));
    }

    CompletableFuture<HttpResponse<String>> begin(
            String who, String method, String path, String body, String... headers) {
        return begin(HttpResponse.BodyHandlers.ofString(), who, method, path, body, headers);
    }

    /** The body of a request that must succeed. */
    String must(String who, String method, String path, String body, String... headers) {
        HttpResponse<String> response = Waiting.result(begin(who, method, path, body, headers));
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
}
