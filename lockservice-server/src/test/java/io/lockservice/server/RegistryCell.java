package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.server.networks.Networks;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Three replicas that may check instances in 127.0.0.0/30. */
final class RegistryCell implements AutoCloseable {
    static final String CHECKS = "checks: {allowedNetworks: [127.0.0.0/30]}\n";

    final LocalReplicas replicas;

    /** The replica that gets the requests. */
    int asked = 1;

    RegistryCell(Path directory) throws IOException {
        replicas = new LocalReplicas(directory, 3, CHECKS);
    }

    RegistryCell started() throws Exception {
        replicas.start(1, 2, 3);
        replicas.awaitReady(1, 2, 3);
        return this;
    }

    int leader() {
        LocalReplicas.await("a leader", () -> replicas.replica(asked).status().leader() != 0);
        return replicas.replica(asked).status().leader();
    }

    /** Returns the id of the killed replica. */
    int killLeader() {
        int leader = leader();
        asked = leader % 3 + 1;
        replicas.replica(leader).kill().await();
        return leader;
    }

    /** Restarts the leader with other networks for its checks, and lets it lead again. */
    void leadWith(Networks allowed) throws Exception {
        int former = killLeader();
        replicas.start(replicas.config().withCheckNetworks(allowed), former, false);
        replicas.awaitReady(former);
        LocalReplicas.await("the restarted replica leads", () -> {
            send("POST", "/v1/cell/leader", "{\"replica\":" + former + "}");
            return leader() == former;
        });
    }

    /** {@code headers} are names and values in turn. */
    HttpResponse<String> send(String method, String path, String body, String... headers) {
        String[] all = Stream.concat(
                        Stream.of(headers),
                        Stream.of("Content-Type", "application/json", "Lockservice-Timeout-Ms", "30000"))
                .toArray(String[]::new);
        try {
            return replicas.send(asked, method, path, body, all);
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    String must(String method, String path, String body, String... headers) {
        HttpResponse<String> response = send(method, path, body, headers);
        assertEquals(2, response.statusCode() / 100, response.body());
        return response.body();
    }

    JsonObject get(String path) {
        return new JsonObject(must("GET", path, ""));
    }

    /** Opens a session, and returns the header that names it. */
    String[] session() {
        return new String[] {
            "Lockservice-Session",
            new JsonObject(must("POST", "/v1/sessions", "{\"leaseMs\":600000}")).getString("session")
        };
    }

    /** Each instance as its id, status and reason. */
    List<String> instances(String serviceAndQuery) {
        return get("/v1/services/" + serviceAndQuery).getJsonArray("instances").stream()
                .map(JsonObject.class::cast)
                .map(each -> String.join(
                                " ", each.getString("id"), each.getString("status"), each.getString("reason", ""))
                        .strip())
                .toList();
    }

    void await(String service, String... instances) {
        try {
            LocalReplicas.await(
                    "the instances", () -> instances(service + "?status=any").equals(List.of(instances)));
        } catch (AssertionError late) {
            assertEquals(List.of(instances), instances(service + "?status=any"));
            throw late;
        }
    }

    @Override
    public void close() {
        replicas.close();
    }
}
