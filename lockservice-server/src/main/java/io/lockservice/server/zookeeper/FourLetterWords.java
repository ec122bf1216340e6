package io.lockservice.server.zookeeper;

import com.sun.management.UnixOperatingSystemMXBean;
import io.lockservice.api.Reply;
import io.lockservice.check.Check;
import io.lockservice.replica.ReplicaStatus;
import io.lockservice.server.driver.ReplicaView;
import io.lockservice.server.security.Identity;
import io.lockservice.server.zookeeper.ZooKeeperPort.PortContext;
import io.lockservice.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.JarURLConnection;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The four-letter words with which monitoring and clients ask about a server. Parsers expect ZooKeeper's labels, in its order.
 *
 * <p>Unlike in ZooKeeper, {@code envi} has only the versions, {@code zk_approximate_data_size} counts no paths, and {@code wchs} counts
 * watches of all kinds, once for each connection and path.
 *
 * <p>Above 1,000 file descriptors, {@code mntr} reports their number as of the previous {@code mntr}.
 */
final class FourLetterWords {
    /** Clients choose their requests by this version. */
    private static final String PROTOCOL = "3.9.0";

    /** The event loop builds a list in one turn. */
    private static final int MAX_CLIENTS = 1_000;

    private final String version;
    private final int replicaId;
    private final PortContext port;
    private final Collection<ClientConnection> connections;
    private final Supplier<String> listening;
    private final long startNanos = System.nanoTime();
    private @Nullable OpenFiles openFiles;

    /** {@code connections} is a view of those that are open. {@code listening} gives the lines of {@code conf} with the ports. */
    FourLetterWords(
            String release,
            int replicaId,
            PortContext port,
            Collection<ClientConnection> connections,
            Supplier<String> listening) {
        // ZooKeeper had this form of the date up to 3.6, and all parsers take it.
        this.version = PROTOCOL + "-lockservice-" + release + ", built on "
                + DateTimeFormatter.ofPattern("MM/dd/yyyy HH:mm 'GMT'", Locale.ROOT)
                        .format(buildTime());
        this.replicaId = replicaId;
        this.port = port;
        this.connections = connections;
        this.listening = listening;
    }

    /** The time of this class's file. The build writes it into a jar in UTC, without a zone. */
    private static LocalDateTime buildTime() {
        try {
            URLConnection file = Check.present(
                            FourLetterWords.class.getResource("FourLetterWords.class"), "a class has a file")
                    .openConnection();
            file.getInputStream().close();
            return file instanceof JarURLConnection jar
                    ? jar.getJarEntry().getTimeLocal()
                    : LocalDateTime.ofInstant(Instant.ofEpochMilli(file.getLastModified()), ZoneOffset.UTC);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The reply, or null if the bytes are not four small letters. */
    @Nullable
    String answer(int bytes, Identity asker) {
        String word =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array(), StandardCharsets.US_ASCII);
        if (!word.chars().allMatch(each -> each >= 'a' && each <= 'z')) {
            return null;
        }
        ReplicaStatus now = port.replica().status();
        String notServing = "This ZooKeeper instance is not currently serving requests\n";
        return switch (word) {
            case "ruok" -> "imok";
            case "isro" -> now.ready() ? "rw" : "null";
            case "envi" ->
                "Environment:\nzookeeper.version=" + version + "\njava.version=" + System.getProperty("java.version")
                        + "\n";
            case "conf" ->
                listening.get() + "minSessionTimeout=" + SessionLease.grantedMs(0, port.settings())
                        + "\nmaxSessionTimeout=" + port.settings().get(Setting.ZOOKEEPER_MAX_SESSION_TIMEOUT_MS)
                        + "\nserverId=" + replicaId + "\n" + quotas();
            case "srvr" -> now.ready() ? server(now, "") : notServing;
            case "stat" -> now.ready() ? server(now, "Clients:\n" + clients(asker, false)) : notServing;
            case "cons" -> now.ready() ? clients(asker, true) : notServing;
            case "mntr" -> now.ready() ? monitor(now) : notServing;
            case "wchs" -> now.ready() ? watches() : notServing;
            default -> word + " is not executed because lockservice does not have it. " + insteadOf(word) + "\n";
        };
    }

    /** The copy of a tree checks these before it writes. */
    private String quotas() {
        return Stream.of(
                        Setting.QUOTAS_NODES,
                        Setting.QUOTAS_CONTENT_BYTES,
                        Setting.QUOTAS_DIRECTORY_NODES,
                        Setting.QUOTAS_DIRECTORY_CONTENT_BYTES,
                        Setting.QUOTAS_PRINCIPAL_NODES,
                        Setting.QUOTAS_PRINCIPAL_CONTENT_BYTES)
                .map(each -> each.key() + "=" + port.settings().get(each) + "\n")
                .collect(Collectors.joining());
    }

    private static String insteadOf(String word) {
        return switch (word) {
            case "dump" -> "Use lockctl sessions, and lockctl sessions SESSION for the ephemeral znodes of one.";
            case "wchc", "wchp" -> "Use wchs for the counts, and GET /v1/quotas for who has the watches.";
            case "crst", "srst" -> "Counts are never reset. Use the rates of GET /metrics.";
            case "dirs", "hash" -> "Use GET /metrics.";
            default -> "Use ruok, isro, srvr, stat, cons, mntr, wchs, conf or envi.";
        };
    }

    /** As by HTTP, only operators see the sessions of other principals. If clients must log in, their principal alone proves nothing. */
    private String clients(Identity asker, boolean withSessions) {
        boolean seesOwn = !port.logins().requiresSasl();
        return connections.stream()
                .filter(each ->
                        asker.isOperator() || (seesOwn && each.principal().equals(asker.inCell())))
                .limit(MAX_CLIENTS)
                .map(each -> each.describe(withSessions) + "\n")
                .collect(Collectors.joining("", "", "\n"));
    }

    private String watches() {
        return port.watches().watcherCount() + " connections watching "
                + port.watches().pathCount() + " paths\nTotal watches:"
                + port.stats().watches() + "\n";
    }

    private String mode(ReplicaStatus status) {
        List<Reply.ReplicaState> all = status.cell().replicas();
        if (all.size() == 1) {
            return "standalone";
        } else if (status.role().equals("leader")) {
            return "leader";
        }
        return all.stream().anyMatch(each -> each.id() == replicaId && !each.votes()) ? "observer" : "follower";
    }

    private ReplicaView.Size znodes() {
        return port.replica().sizeOf(port.znodes().root());
    }

    private String server(ReplicaStatus now, String clients) {
        ServerStats stats = port.stats();
        return "Zookeeper version: " + version + "\n" + clients
                + "Latency min/avg/max: " + String.join("/", stats.latencies())
                + "\nReceived: " + stats.received()
                + "\nSent: " + stats.sent()
                + "\nConnections: " + stats.connections()
                + "\nOutstanding: " + stats.outstanding()
                + "\nZxid: 0x" + Long.toHexString(now.revision())
                + "\nMode: " + mode(now)
                + "\nNode count: " + znodes().nodes() + "\n";
    }

    private String monitor(ReplicaStatus now) {
        ServerStats stats = port.stats();
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("version", version);
        values.put("server_state", mode(now));
        values.put("min_latency", stats.latencies().get(0));
        values.put("avg_latency", stats.latencies().get(1));
        values.put("max_latency", stats.latencies().get(2));
        values.put("packets_received", stats.received());
        values.put("packets_sent", stats.sent());
        values.put("num_alive_connections", stats.connections());
        values.put("outstanding_requests", stats.outstanding());
        values.put("znode_count", znodes().nodes());
        values.put("watch_count", stats.watches());
        values.put("ephemerals_count", znodes().ephemerals());
        values.put("approximate_data_size", znodes().contentBytes());
        values.put("uptime", (System.nanoTime() - startNanos) / 1_000_000);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            openFiles = openFiles == null ? new OpenFiles(port.vertx(), unix::getOpenFileDescriptorCount) : openFiles;
            values.put("open_file_descriptor_count", openFiles.count());
            values.put("max_file_descriptor_count", unix.getMaxFileDescriptorCount());
        }
        if (mode(now).equals("leader")) {
            List<Reply.ReplicaState> heard = now.cell().replicas().stream()
                    .filter(each -> each.id() != replicaId && each.reachable())
                    .toList();
            // ZooKeeper 3.6 has renamed the first key.
            values.put("followers", heard.size());
            values.put("learners", heard.size());
            values.put(
                    "synced_followers",
                    heard.stream()
                            .filter(each -> each.role().equals("follower"))
                            .count());
            // A sync is a read, which waits in no queue of the leader.
            values.put("pending_syncs", 0);
        }
        StringBuilder text = new StringBuilder();
        values.forEach((key, value) ->
                text.append("zk_").append(key).append('\t').append(value).append('\n'));
        return text.toString();
    }
}
