package io.lockservice.server.zookeeper;

import io.lockservice.api.Reply;
import io.lockservice.replica.ReplicaStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The four-letter words with which monitoring and clients ask about a server. Parsers expect ZooKeeper's labels. */
final class Words {
    /** Clients choose their requests by this version. */
    private static final String PROTOCOL = "3.9.0";

    /** What the words report. {@code port} is where the server listens. */
    record Facts(ReplicaStatus status, Traffic traffic, int port) {}

    private final String version;
    private final int replicaId;
    private final Supplier<Facts> facts;

    Words(String release, int replicaId, Supplier<Facts> facts) {
        this.version = PROTOCOL + "-lockservice-" + release;
        this.replicaId = replicaId;
        this.facts = facts;
    }

    /** The reply, or null if the bytes are not four small letters. */
    @Nullable
    String answer(int bytes) {
        String word =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array(), StandardCharsets.US_ASCII);
        if (!word.chars().allMatch(each -> each >= 'a' && each <= 'z')) {
            return null;
        }
        Facts now = facts.get();
        boolean serves = now.status().ready();
        String notServing = "This ZooKeeper instance is not currently serving requests\n";
        return switch (word) {
            case "ruok" -> "imok";
            case "isro" -> serves ? "rw" : "null";
            case "envi" ->
                "Environment:\nzookeeper.version=" + version + "\njava.version=" + System.getProperty("java.version")
                        + "\n";
            case "conf" ->
                "clientPort=" + now.port() + "\nminSessionTimeout=" + Lease.MIN_TIMEOUT_MS + "\nmaxSessionTimeout="
                        + Lease.MAX_TIMEOUT_MS + "\nserverId=" + replicaId + "\n";
            case "srvr" -> serves ? server(now, "") : notServing;
            case "stat" -> serves ? server(now, "Clients:\n\n") : notServing;
            case "mntr" -> serves ? monitor(now) : notServing;
            default -> word + " is not executed because it is not in the whitelist.\n";
        };
    }

    private static String mode(ReplicaStatus status) {
        return status.cell().replicas().size() == 1
                ? "standalone"
                : status.role().equals("leader") ? "leader" : "follower";
    }

    private String server(Facts now, String clients) {
        Traffic traffic = now.traffic();
        return "Zookeeper version: " + version + "\n" + clients
                + "Latency min/avg/max: " + String.join("/", traffic.latencies())
                + "\nReceived: " + traffic.received()
                + "\nSent: " + traffic.sent()
                + "\nConnections: " + traffic.connections()
                + "\nOutstanding: " + traffic.outstanding()
                + "\nZxid: 0x" + Long.toHexString(now.status().revision())
                + "\nMode: " + mode(now.status())
                + "\nNode count: " + now.status().cell().nodes() + "\n";
    }

    private String monitor(Facts now) {
        Traffic traffic = now.traffic();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("version", version);
        values.put("server_state", mode(now.status()));
        values.put("min_latency", traffic.latencies().get(0));
        values.put("avg_latency", traffic.latencies().get(1));
        values.put("max_latency", traffic.latencies().get(2));
        values.put("packets_received", traffic.received());
        values.put("packets_sent", traffic.sent());
        values.put("num_alive_connections", traffic.connections());
        values.put("outstanding_requests", traffic.outstanding());
        values.put("znode_count", now.status().cell().nodes());
        values.put("watch_count", traffic.watches());
        if (mode(now.status()).equals("leader")) {
            List<Reply.ReplicaState> others = now.status().cell().replicas().stream()
                    .filter(each -> each.id() != replicaId)
                    .toList();
            values.put("followers", others.size());
            values.put(
                    "synced_followers",
                    others.stream().filter(Reply.ReplicaState::reachable).count());
        }
        StringBuilder text = new StringBuilder();
        values.forEach((key, value) ->
                text.append("zk_").append(key).append('\t').append(value).append('\n'));
        return text.toString();
    }
}
