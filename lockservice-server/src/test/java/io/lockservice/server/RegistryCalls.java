package io.lockservice.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.local.LocalCell;
import io.lockservice.process.Waiting;
import io.lockservice.server.networks.Networks;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.Stream;

/** Requests to a cell's registry. */
final class RegistryCalls {
    /** The setting that lets a cell check instances on loopback. */
    static final String CHECKS = "checks: {allowedNetworks: [127.0.0.0/30]}\n";

    private final LocalCell cell;

    /** The replica that gets the requests. */
    int asked = 1;

    RegistryCalls(LocalCell cell) {
        this.cell = cell;
    }

    int leader() {
        return Waiting.until("a leader", () -> cell.replica(asked).status().leader(), id -> id != 0);
    }

    /** Returns the id of the killed replica. */
    int killLeader() {
        int leader = leader();
        asked = leader % 3 + 1;
        cell.replica(leader).kill().await();
        return leader;
    }

    /** Restarts the leader with other networks for its checks, and lets it lead again. */
    void leadWith(Networks allowed) {
        int former = killLeader();
        cell.start(cell.config().withCheckNetworks(allowed), former, false);
        cell.awaitReady(former);
        Waiting.until("the restarted replica leads", () -> {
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
        return cell.send(asked, method, path, body, all);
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
        Waiting.untilAsserted(() -> assertEquals(List.of(instances), instances(service + "?status=any")));
    }
}
