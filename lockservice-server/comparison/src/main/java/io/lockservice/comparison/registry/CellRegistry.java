package io.lockservice.comparison.registry;

import io.lockservice.comparison.lockservice.Cell;
import io.lockservice.comparison.system.Calls;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;

/** A cell as a registry. */
final class CellRegistry implements Registry {
    private final Cell cell;
    private Map<String, String> session = Map.of();

    CellRegistry(Cell cell) {
        this.cell = cell;
    }

    @Override
    public String name() {
        return "lockservice";
    }

    @Override
    public List<Integer> httpPorts() {
        return cell.httpPorts();
    }

    @Override
    public List<Integer> dnsPorts() {
        return cell.extraPorts();
    }

    @Override
    public void prepare(Calls calls) {
        Calls.Json open = new Calls.Json("/v1/sessions", Map.of(), JsonObject.of("leaseMs", 3_600_000));
        JsonObject opened = calls.send(HttpMethod.POST, httpPorts().getFirst(), open)
                .await()
                .body()
                .toJsonObject();
        session = Map.of("Lockservice-Session", opened.getString("session"));
    }

    @Override
    public Calls.Json register(String service, String id, String address, int port) {
        return new Calls.Json(lookup(service) + "/" + id, session, JsonObject.of("address", address, "port", port));
    }

    @Override
    public Calls.Json registerChecked(String service, String id, int port, String path) {
        JsonObject check =
                JsonObject.of("http", path, "intervalMs", 1_000 * CHECK_SECONDS, "timeoutMs", 1_000 * TIMEOUT_SECONDS);
        return new Calls.Json(
                lookup(service) + "/" + id,
                Map.of(),
                JsonObject.of("address", "127.0.0.1", "port", port, "check", check));
    }

    @Override
    public String lookup(String service) {
        return "/v1/services/" + service;
    }

    @Override
    public String watch(String service, String index) {
        return lookup(service) + "?changes=true&waitMs=30000&since=" + index;
    }

    @Override
    public String indexHeader() {
        return "Lockservice-Revision";
    }

    @Override
    public int count(Buffer reply) {
        return reply.toJsonObject().getJsonArray("instances").size();
    }

    @Override
    public String dnsName(String service) {
        return service + ".service.local.ls";
    }
}
