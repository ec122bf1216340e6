package io.lockservice.comparison.registry;

import io.lockservice.comparison.system.Calls;
import io.lockservice.comparison.system.Http;
import io.lockservice.comparison.system.Ports;
import io.lockservice.comparison.system.Servers;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Three servers of Consul, which are also the agents that run the checks. */
public final class Consul implements Registry, Servers {
    private static final int SERVERS = 3;

    private final String program;
    private final List<Integer> ports = Ports.free(4 * SERVERS);

    /** Servers of this program. */
    public Consul(String program) {
        this.program = program;
    }

    @Override
    public String name() {
        return "Consul";
    }

    @Override
    public int servers() {
        return SERVERS;
    }

    @Override
    public List<Integer> httpPorts() {
        return ports.subList(0, SERVERS);
    }

    @Override
    public List<Integer> dnsPorts() {
        return ports.subList(SERVERS, 2 * SERVERS);
    }

    private int raftPort(int server) {
        return ports.get(2 * SERVERS + server - 1);
    }

    private int gossipPort(int server) {
        return ports.get(3 * SERVERS + server - 1);
    }

    /** Raft has the timing that Consul recommends for production. One address opens more connections than Consul allows by default. */
    @Override
    public ProcessBuilder command(int server, Path directory) throws IOException {
        JsonObject own = JsonObject.of(
                        "http", httpPorts().get(server - 1), "dns", dnsPorts().get(server - 1))
                .put("server", raftPort(server))
                .put("serf_lan", gossipPort(server))
                .put("serf_wan", -1);
        JsonObject config = JsonObject.of("server", true, "bootstrap_expect", SERVERS, "node_name", "server-" + server)
                .put("data_dir", directory.resolve("data").toString())
                .put("bind_addr", "127.0.0.1")
                .put("ports", own)
                .put("retry_join", List.of("127.0.0.1:" + gossipPort(1)))
                .put("retry_interval", "1s")
                .put("log_level", "error")
                .put("disable_update_check", true)
                .put("performance", JsonObject.of("raft_multiplier", 1))
                .put("limits", JsonObject.of("http_max_conns_per_client", 10_000));
        Path file = Files.writeString(directory.resolve("consul.json"), config.encode());
        return new ProcessBuilder(program, "agent", "-config-file", file.toString());
    }

    private String leader(int server) {
        return Http.get("http://127.0.0.1:" + httpPorts().get(server - 1) + "/v1/status/leader")
                .asText();
    }

    @Override
    public boolean isReady(int server) {
        return !leader(server).isEmpty();
    }

    @Override
    public boolean isLeader(int server) {
        return leader(server).endsWith(":" + raftPort(server));
    }

    /** Writes to the catalog directly, which is quicker than through an agent. */
    @Override
    public Calls.Json register(String service, String id, String address, int port) {
        JsonObject instance = JsonObject.of("ID", service + id, "Service", service, "Address", address, "Port", port);
        return new Calls.Json(
                "/v1/catalog/register",
                Map.of(),
                JsonObject.of("Node", "external", "Address", "127.0.0.1", "Service", instance));
    }

    @Override
    public Calls.Json registerChecked(String service, String id, int port, String path) {
        JsonObject check = JsonObject.of(
                "HTTP",
                "http://127.0.0.1:" + port + path,
                "Interval",
                CHECK_SECONDS + "s",
                "Timeout",
                TIMEOUT_SECONDS + "s");
        return new Calls.Json(
                "/v1/agent/service/register",
                Map.of(),
                JsonObject.of("ID", service + id, "Name", service, "Port", port, "Check", check));
    }

    @Override
    public String lookup(String service) {
        return "/v1/health/service/" + service + "?passing";
    }

    @Override
    public String watch(String service, String index) {
        return lookup(service) + "&wait=30s&index=" + index;
    }

    @Override
    public String indexHeader() {
        return "X-Consul-Index";
    }

    @Override
    public int count(Buffer reply) {
        return reply.toJsonArray().size();
    }

    @Override
    public String dnsName(String service) {
        return service + ".service.consul";
    }
}
