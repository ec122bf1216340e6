package io.lockservice.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.data.Stat;

/** Three processes of the server's jar, with the default settings and a port for ZooKeeper clients. */
final class Cell implements AutoCloseable {
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final String CONNECTIONS = "Connections: ";

    private final Loopback bus = Loopback.freeFor(REPLICAS);
    private final Loopback http = Loopback.freeFor(REPLICAS);
    private final Loopback zooKeeper = Loopback.freeFor(REPLICAS);
    private final Set<Integer> frozen = new HashSet<>();
    private final Processes processes;

    Cell(Path directory) {
        processes = new Processes(directory, "replica");
    }

    String connectString() {
        return zooKeeper.addresses(REPLICAS);
    }

    List<Integer> zooKeeperPorts() {
        return zooKeeper.ports();
    }

    /** Starts all replicas, and waits until any one of them may fail. */
    void start() throws IOException {
        for (int replica : REPLICAS) {
            launch(replica);
        }
        awaitComplete();
    }

    /** Starts a killed replica, and waits until any replica may fail. */
    void restart(int replica) throws IOException {
        launch(replica);
        awaitComplete();
    }

    private void launch(int replica) throws IOException {
        String config = REPLICAS.stream()
                .map(id -> "  - {id: %d, host: 127.0.0.1, bus: %d, http: %d, zookeeper: %d}\n"
                        .formatted(id, bus.port(id), http.port(id), zooKeeper.port(id)))
                .collect(Collectors.joining("", "cell: test\nreplicas:\n", ""));
        processes.start(
                replica,
                Processes.java(
                        "-jar",
                        System.getProperty("server.jar"),
                        "--config=" + processes.file(replica, "cell.yaml", config),
                        "--replica=" + replica,
                        "--data=data"));
    }

    private void awaitComplete() {
        for (int replica : REPLICAS) {
            Waiting.until(
                    "replica " + replica + " is ready",
                    () -> http.get(replica, "/health/ready").path("ready").asBoolean());
        }
        Waiting.until(
                "the cell has a spare replica",
                () -> http.get(1, "/v1/cell").path("faultTolerance").asInt() == 1);
    }

    /** The replica with the most ZooKeeper clients. */
    int busiest() throws IOException, X509Exception {
        Map<Integer, Integer> clients = new TreeMap<>();
        for (int replica : answering()) {
            String line = FourLetterWordMain.send4LetterWord("127.0.0.1", zooKeeper.port(replica), "srvr")
                    .lines()
                    .filter(each -> each.startsWith(CONNECTIONS))
                    .findFirst()
                    .orElseThrow();
            clients.put(replica, Integer.parseInt(line.substring(CONNECTIONS.length())));
        }
        return clients.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    void makeLeader(int replica) {
        Waiting.until("replica " + replica + " leads", () -> {
            boolean leads = http.get(replica, "/v1/cell").path("leader").asInt() == replica;
            if (!leads) {
                http.send(replica, "POST", "/v1/cell/leader", "{\"replica\": " + replica + "}");
            }
            return leads;
        });
    }

    void kill(int replica) {
        processes.kill(replica);
    }

    void freeze(int replica) throws IOException, InterruptedException {
        processes.signal(replica, "STOP");
        frozen.add(replica);
    }

    /** Lets a frozen replica continue, and waits until it has caught up. */
    void thaw(int replica) throws IOException, InterruptedException {
        processes.signal(replica, "CONT");
        frozen.remove(replica);
        awaitComplete();
    }

    /** The session that owns each of these znodes. A znode that does not exist is an error. */
    Map<String, Long> owners(List<String> znodes) throws Exception {
        Map<String, Long> owners = new TreeMap<>();
        ZooKeeper client = new ZooKeeper(zooKeeper.addresses(answering()), SESSION_TIMEOUT_MS, event -> {});
        try {
            // Requests are answered in order, so the reads see all that came before the sync.
            client.sync("/", (status, path, context) -> {}, null);
            for (String znode : znodes) {
                Stat stat = new Stat();
                client.getData(znode, false, stat);
                owners.put(znode, stat.getEphemeralOwner());
            }
        } finally {
            client.close();
        }
        return owners;
    }

    private List<Integer> answering() {
        return processes.running().stream()
                .filter(replica -> !frozen.contains(replica))
                .toList();
    }

    @Override
    public void close() {
        processes.close();
    }
}
