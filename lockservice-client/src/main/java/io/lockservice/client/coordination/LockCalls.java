package io.lockservice.client.coordination;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockservice.api.Reply;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.Operation;
import io.lockservice.client.Problems;
import io.lockservice.client.protocol.Paths;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads locks for the recipes in this package. */
final class LockCalls {
    private LockCalls() {}

    /** The holders of each lock at or below {@code prefix} that is in use, by its real name. One in its lock-delay has none. */
    static Future<Map<String, List<Reply.Holder>>> below(LockServiceClient client, String prefix) {
        return page(client, prefix, "", new LinkedHashMap<>());
    }

    private static Future<Map<String, List<Reply.Holder>>> page(
            LockServiceClient client, String prefix, String after, Map<String, List<Reply.Holder>> before) {
        String path = Paths.query(Paths.LOCKS, Paths.parameter("prefix", prefix), Paths.parameter("after", after));
        return client.execute(Operation.get(path)).compose(response -> {
            JsonNode body = response.json();
            for (JsonNode lock : body.path("locks")) {
                before.put(lock.path("name").asText(), Problems.holders(lock.path("holders")));
            }
            String next = body.path("next").asText("");
            return next.isEmpty() ? Future.succeededFuture(before) : page(client, prefix, next, before);
        });
    }
}
