package io.lockservice.client.testkit;

import static io.lockservice.settings.Setting.DISK_LOW_BYTES;
import static io.lockservice.settings.Setting.DISK_RESERVE_BYTES;
import static io.lockservice.settings.Setting.JOURNAL_SEGMENT_BYTES;
import static io.lockservice.settings.Setting.PAXOS_ELECTION_JITTER_MS;
import static io.lockservice.settings.Setting.PAXOS_HEARTBEAT_MS;
import static io.lockservice.settings.Setting.PAXOS_LEASE_MS;
import static io.lockservice.settings.Setting.PAXOS_RETRANSMIT_MS;

import io.lockservice.client.internal.libraries.Libraries;
import io.lockservice.server.FreePorts;
import io.lockservice.server.config.CellConfig;
import io.lockservice.server.config.ZooKeeperLogins;
import io.lockservice.server.networks.Networks;
import io.lockservice.settings.Setting;
import io.lockservice.settings.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a cell for tests. Same as in production, except that journal files are small, no disk space
 * has to be free, and health checks may go to loopback.
 */
final class CellBlueprint {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");
    private static final int MAX_REPLICAS = 7;
    private static final int MAX_TRIES = 5;
    private static final long MIN_LEASE_MS = 100;
    private static final long MAX_LEASE_MS = 60_000;
    private static final int PER_LEASE = 10;
    private static final long SEGMENT_BYTES = 4 << 20;

    private int replicas = 3;
    private String name = "test";
    private long leaderLeaseMs = PAXOS_LEASE_MS.standard();
    private boolean secured;
    private boolean zooKeeper;
    private ZooKeeperLogins logins = ZooKeeperLogins.DEFAULT;
    private final Map<Setting, Long> changed = new EnumMap<>(Setting.class);

    void replicas(int value) {
        if (value < 1 || value > MAX_REPLICAS) {
            throw new IllegalArgumentException(
                    "a test cell must have 1 to " + MAX_REPLICAS + " replicas, not " + value);
        }
        replicas = value;
    }

    void name(String value) {
        if (!NAME.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "the name of a cell must have only lower-case letters, digits and '-', not " + value);
        }
        name = value;
    }

    void leaderLeaseMs(long value) {
        if (value < MIN_LEASE_MS || value > MAX_LEASE_MS) {
            throw new IllegalArgumentException(
                    "leaderLeaseMs must be " + MIN_LEASE_MS + " to " + MAX_LEASE_MS + ", not " + value);
        }
        leaderLeaseMs = value;
    }

    void secured(boolean value) {
        secured = value;
    }

    void zooKeeper(boolean value) {
        zooKeeper = value;
    }

    void zooKeeperLogins(@Nullable Path jaasFile, List<String> superusers) {
        logins = new ZooKeeperLogins(null, true, jaasFile, false, Set.copyOf(superusers), false, false);
    }

    void setting(String key, long value) {
        Setting setting = Stream.of(Setting.values())
                .filter(each -> each.key().equals(key))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no setting " + key + " that is a number; see config/cell.yaml"));
        if (value < setting.min() || value > setting.max()) {
            throw new IllegalArgumentException(
                    key + " must be " + setting.min() + " to " + setting.max() + ", not " + value);
        }
        changed.put(setting, value);
    }

    /** Starts the cell. Retries with other ports if another process has taken one in the meantime. */
    InProcessReplicas start() {
        @Nullable Throwable failed = null;
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            TemporaryDirectory data = TemporaryDirectory.temporary();
            try {
                CellConfig plain = config();
                Path certificates = data.directory().resolve("certs");
                return InProcessReplicas.start(
                        secured ? Libraries.CERTIFICATES.start(() -> Identities.secure(plain, certificates)) : plain,
                        data);
            } catch (IllegalStateException | LinkageError e) {
                data.delete();
                if (Libraries.isLinkage(e)) {
                    throw Libraries.KIT.explain(e);
                }
                if (failed != null) {
                    e.addSuppressed(failed);
                }
                failed = e;
            }
        }
        IllegalStateException failure =
                new IllegalStateException("the cell did not start in " + MAX_TRIES + " attempts: " + failed, failed);
        throw Libraries.KIT.areDoubtful() ? Libraries.KIT.explain(failure) : failure;
    }

    private CellConfig config() {
        Iterator<Integer> ports = FreePorts.take((zooKeeper ? 4 : 3) * replicas).iterator();
        List<CellConfig.Member> members = new ArrayList<>();
        for (int id = 1; id <= replicas; id++) {
            members.add(new CellConfig.Member(
                    id, LOOPBACK, LOOPBACK, ports.next(), ports.next(), ports.next(), zooKeeper ? ports.next() : 0));
        }
        Settings settings = settings();
        for (Map.Entry<Setting, Long> each : changed.entrySet()) {
            settings = settings.with(each.getKey(), each.getValue());
        }
        return CellConfig.of(name, members)
                .withSettings(settings)
                .withCheckNetworks(Networks.LOOPBACK)
                .withZooKeeper(logins);
    }

    private Settings settings() {
        Settings usual = Settings.DEFAULT;
        return usual.with(JOURNAL_SEGMENT_BYTES, SEGMENT_BYTES)
                .with(DISK_LOW_BYTES, 0)
                .with(DISK_RESERVE_BYTES, 0)
                .with(PAXOS_LEASE_MS, leaderLeaseMs)
                .with(PAXOS_HEARTBEAT_MS, Math.min(usual.get(PAXOS_HEARTBEAT_MS), leaderLeaseMs / PER_LEASE))
                .with(PAXOS_ELECTION_JITTER_MS, Math.min(usual.get(PAXOS_ELECTION_JITTER_MS), leaderLeaseMs / 2))
                .with(PAXOS_RETRANSMIT_MS, Math.min(usual.get(PAXOS_RETRANSMIT_MS), leaderLeaseMs / 2));
    }
}
