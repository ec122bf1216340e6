package io.lockservice.comparison.http;

import static io.lockservice.comparison.system.Client.LEASE_SECONDS;
import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;

import io.lockservice.comparison.system.Calls;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;

/** How a script takes a lock that expires if the script dies, and releases it. Each system gets the fewest requests that do that. */
public enum HttpLock {
    /** Two requests. */
    CELL {
        @Override
        Future<?> takeAndRelease(Calls calls, int port, String name) {
            return ask(calls, PUT, port, "/v1/locks/ls/local/" + name, JsonObject.of("leaseMs", 1_000 * LEASE_SECONDS))
                    .compose(grant -> calls.send(DELETE, port, grant.getString("release")));
        }
    },

    /** Three requests. The end of the lease releases the lock. */
    ETCD {
        @Override
        Future<?> takeAndRelease(Calls calls, int port, String name) {
            String key = Base64.getEncoder().encodeToString(name.getBytes(StandardCharsets.UTF_8));
            return ask(calls, POST, port, "/v3/lease/grant", JsonObject.of("TTL", LEASE_SECONDS))
                    .map(lease -> lease.getString("ID"))
                    .compose(id -> ask(calls, POST, port, "/v3/lock/lock", JsonObject.of("name", key, "lease", id))
                            .compose(_ -> ask(calls, POST, port, "/v3/lease/revoke", JsonObject.of("ID", id))));
        }
    },

    /** Three requests. The end of the session releases the lock. Like the others, it has no lock delay and no health check. */
    CONSUL {
        @Override
        Future<?> takeAndRelease(Calls calls, int port, String name) {
            JsonObject session = new JsonObject()
                    .put("TTL", LEASE_SECONDS + "s")
                    .put("LockDelay", "0s")
                    .put("Checks", new JsonArray());
            return ask(calls, PUT, port, "/v1/session/create", session)
                    .map(created -> created.getString("ID"))
                    .compose(id -> calls.send(PUT, port, "/v1/kv/" + name + "?acquire=" + id)
                            .compose(reply -> reply.body().toString().strip().equals("true")
                                    ? calls.send(PUT, port, "/v1/session/destroy/" + id)
                                    : Future.failedFuture(new IOException("Consul has not granted " + name))));
        }
    };

    /** Sends all requests to one server. Fails unless the lock was granted. */
    abstract Future<?> takeAndRelease(Calls calls, int port, String name);

    static Future<JsonObject> ask(Calls calls, HttpMethod method, int port, String path, JsonObject body) {
        return calls.send(method, port, new Calls.Json(path, Map.of(), body))
                .map(reply -> reply.body().toJsonObject());
    }
}
