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
final class FourLetterWords {
    /** Clients choose their requests by this version. */
    private static final String PROTOCOL = "3.9.0";

    /** What the words report. {@code port} is where the server listens. */
    record Facts(ReplicaStatus status, ServerStats stats, int port) {}

    private final String version;
    private final int replicaId;
    private final Supplier<Facts> facts;

    FourLetterWords(String release, int replicaId, Supplier<Facts> facts) {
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
                "clientPort=" + now.port() + "\nminSessionTimeout=" + SessionLease.MIN_TIMEOUT_MS
                        + "\nmaxSessionTimeout=" + SessionLease.MAX_TIMEOUT_MS + "\nserverId=" + replicaId + "\n";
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
        ServerStats stats = now.stats();
        return "Zookeeper version: " + version + "\n" + clients
                + "Latency min/avg/max: " + String.join("/", stats.latencies())
                + "\nReceived: " + stats.received()
                + "\nSent: " + stats.sent()
                + "\nConnections: " + stats.connections()
                + "\nOutstanding: " + stats.outstanding()
                + "\nZxid: 0x" + Long.toHexString(now.status().revision())
                + "\nMode: " + mode(now.status())
                + "\nNode count: " + now.status().cell().nodes() + "\n";
    }

    private String monitor(Facts now) {
        ServerStats stats = now.stats();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("version", version);
        values.put("server_state", mode(now.status()));
        values.put("min_latency", stats.latencies().get(0));
        values.put("avg_latency", stats.latencies().get(1));
        values.put("max_latency", stats.latencies().get(2));
        values.put("packets_received", stats.received());
        values.put("packets_sent", stats.sent());
        values.put("num_alive_connections", stats.connections());
        values.put("outstanding_requests", stats.outstanding());
        values.put("znode_count", now.status().cell().nodes());
        values.put("watch_count", stats.watches());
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
