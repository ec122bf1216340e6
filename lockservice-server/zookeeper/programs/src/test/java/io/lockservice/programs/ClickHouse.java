package io.lockservice.programs;

import io.lockservice.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Two servers with a replica of one table each. Both take inserts, and the one that leads decides on merges and mutations. */
final class ClickHouse implements Program {
    /** Debian's place, which is not on the path of every user. */
    private static final String SERVER = "/usr/sbin/clickhouse-server";

    private final Loopback http = Loopback.freeFor(NODES);
    private final Loopback tcp = Loopback.freeFor(NODES);
    private final Loopback parts = Loopback.freeFor(NODES);
    private final Processes servers;
    private final List<Integer> cell;

    ClickHouse(Path directory, List<Integer> cell) {
        this.servers = new Processes(directory, "clickhouse");
        this.cell = cell;
    }

    /** ClickHouse's default. */
    @Override
    public Duration sessionTimeout() {
        return Duration.ofSeconds(30);
    }

    /** None: ClickHouse opens a new session whenever it loses its connection. */
    @Override
    public List<String> lastingZnodes() {
        return List.of();
    }

    @Override
    public void start(int node) throws IOException {
        String replicas = cell.stream()
                .map(port -> "<node><host>127.0.0.1</host><port>" + port + "</port></node>")
                .collect(Collectors.joining());
        String config = """
                <yandex>
                  <logger><level>information</level><console>1</console></logger>
                  <listen_host>127.0.0.1</listen_host>
                  <http_port>%d</http_port>
                  <tcp_port>%d</tcp_port>
                  <interserver_http_host>127.0.0.1</interserver_http_host>
                  <interserver_http_port>%d</interserver_http_port>
                  <path>%s/data/</path>
                  <mark_cache_size>16777216</mark_cache_size>
                  <zookeeper>%s</zookeeper>
                  <profiles><default/></profiles>
                  <quotas><default/></quotas>
                  <users>
                    <default>
                      <password/>
                      <networks><ip>127.0.0.1</ip></networks>
                      <profile>default</profile>
                      <quota>default</quota>
                    </default>
                  </users>
                </yandex>
                """.formatted(http.port(node), tcp.port(node), parts.port(node), servers.home(node), replicas);
        servers.start(node, List.of(SERVER, "--config-file=" + servers.file(node, "config.xml", config)));
    }

    @Override
    public void kill(int node) {
        servers.kill(node);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        for (int node : NODES) {
            query(
                    node,
                    "CREATE TABLE IF NOT EXISTS numbers (n Int64, step String) ENGINE = ReplicatedMergeTree('/numbers', 'node"
                            + node + "') ORDER BY n");
        }
    }

    @Override
    public boolean leads(int node) throws IOException, InterruptedException {
        return holds(node, "SELECT is_leader FROM system.replicas");
    }

    @Override
    public boolean isInSync() throws IOException, InterruptedException {
        String sql = "SELECT active_replicas = 2 AND NOT is_readonly AND inserts_in_queue = 0 FROM system.replicas";
        return holds(1, sql) && holds(2, sql);
    }

    /** The running servers take turns. */
    @Override
    public void write(long number) throws IOException, InterruptedException {
        List<Integer> running = List.copyOf(servers.running());
        query(running.get((int) (number % running.size())), "INSERT INTO numbers (n) VALUES (" + number + ")");
    }

    /** Changes the oldest rows by a mutation, which reaches every server through the cell. */
    @Override
    public void administer(String name) {
        int any = servers.running().iterator().next();
        Waiting.await("ClickHouse takes the mutation")
                .ignoreExceptions()
                .untilAsserted(() -> query(any, "ALTER TABLE numbers UPDATE step = '" + name + "' WHERE n <= 10"));
        for (int node : servers.running()) {
            Waiting.await("server " + node + " has the changed rows")
                    .ignoreExceptions()
                    .until(() -> holds(node, "SELECT count() > 0 FROM numbers WHERE step = '" + name + "'"));
        }
    }

    @Override
    public List<Long> read(int node) throws IOException, InterruptedException {
        return query(node, "SELECT n FROM numbers").lines().map(Long::valueOf).toList();
    }

    private boolean holds(int node, String sql) throws IOException, InterruptedException {
        return query(node, sql).strip().equals("1");
    }

    private String query(int node, String sql) throws IOException, InterruptedException {
        return http.send(node, "POST", "/", sql);
    }

    @Override
    public void close() {
        servers.close();
    }
}
