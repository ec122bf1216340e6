package io.lockservice.programs;

import static io.lockservice.process.CellProcesses.ALL;

import io.lockservice.process.CellProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.data.Stat;

/** Three processes of the server's jar, with the default settings and a port for ZooKeeper clients. */
final class Cell implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MS = 30_000;
    private static final String CONNECTIONS = "Connections: ";

    private final CellProcesses processes;
    private final Loopback http;
    private final Loopback zooKeeper;
    private final Set<Integer> answering = new TreeSet<>(ALL);

    Cell(Path directory) throws IOException {
        processes = new CellProcesses(directory, "-Xmx384m", "-XX:+UseSerialGC");
        zooKeeper = new Loopback(processes.openZooKeeper());
        http = new Loopback(
                ALL.stream().map(id -> processes.uri(id, "").getPort()).toList());
    }

    String connectString() {
        return zooKeeper.addresses(ALL);
    }

    List<Integer> zooKeeperPorts() {
        return zooKeeper.ports();
    }

    /** Starts all replicas, and waits until any one of them may fail. */
    void start() throws InterruptedException {
        processes.startAll();
        processes.awaitAllReady();
    }

    /** Starts a killed replica, and waits until any replica may fail. */
    void restart(int replica) throws InterruptedException {
        processes.start(replica);
        answering.add(replica);
        processes.awaitAllReady();
    }

    /** The replica with the most ZooKeeper clients. */
    int busiest() throws IOException, X509Exception {
        Map<Integer, Integer> clients = new TreeMap<>();
        for (int replica : answering) {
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

    void kill(int replica) throws InterruptedException {
        answering.remove(replica);
        processes.kill(replica);
    }

    void freeze(int replica) throws IOException, InterruptedException {
        processes.signal(replica, "STOP");
        answering.remove(replica);
    }

    /** Lets a frozen replica continue, and waits until it has caught up. */
    void thaw(int replica) throws IOException, InterruptedException {
        processes.signal(replica, "CONT");
        answering.add(replica);
        processes.awaitAllReady();
    }

    /** The session that owns each of these znodes. A znode that does not exist is an error. */
    Map<String, Long> owners(List<String> znodes) throws Exception {
        Map<String, Long> owners = new TreeMap<>();
        ZooKeeper client = new ZooKeeper(zooKeeper.addresses(List.copyOf(answering)), SESSION_TIMEOUT_MS, event -> {});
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

    @Override
    public void close() {
        processes.close();
    }
}
