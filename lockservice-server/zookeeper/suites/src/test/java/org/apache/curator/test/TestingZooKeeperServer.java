package org.apache.curator.test;

import io.lockservice.suites.Host;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Hides Curator's class of this name, through which its {@code TestingServer} and {@code TestingCluster} start each ZooKeeper server. This
 * one starts a replica of a cell instead.
 */
public final class TestingZooKeeperServer implements Closeable {
    /** How often ZooKeeper looks for empty containers. Tests that wait for that set the property. */
    private static final String CONTAINER_MS = "znode.container.checkIntervalMs";

    private static final String SUPER_DIGEST = "zookeeper.DigestAuthenticationProvider.superDigest";

    private static final long USUAL_CONTAINER_MS = 60_000;

    /** The least that a cell allows. */
    private static final long MIN_CONTAINER_MS = 100;

    private record Replica(String cell, int id) {}

    /** A test gets the data of an earlier server by giving a new one the same directory. */
    private static final Map<File, Replica> BY_DIRECTORY = new HashMap<>();

    private final QuorumConfigBuilder ensemble;
    private final InstanceSpec spec;
    private int port;
    private boolean isRunning;

    public TestingZooKeeperServer(QuorumConfigBuilder ensemble) {
        this(ensemble, 0);
    }

    public TestingZooKeeperServer(QuorumConfigBuilder ensemble, int index) {
        this.ensemble = ensemble;
        spec = ensemble.getInstanceSpec(index);
        port = spec.getPort();
    }

    public InstanceSpec getInstanceSpec() {
        return spec;
    }

    public Collection<InstanceSpec> getInstanceSpecs() {
        return ensemble.getInstanceSpecs();
    }

    public synchronized int getLocalPort() {
        return port;
    }

    public synchronized void start() {
        if (!isRunning) {
            Replica replica = replica();
            port = Integer.parseInt(Host.ask("start", replica.cell(), replica.id(), port));
            isRunning = true;
        }
    }

    /** The first server of an ensemble starts the cell for all. */
    private Replica replica() {
        synchronized (BY_DIRECTORY) {
            if (!BY_DIRECTORY.containsKey(spec.getDataDirectory())) {
                List<InstanceSpec> all = ensemble.getInstanceSpecs();
                long containerMs = Math.max(MIN_CONTAINER_MS, Long.getLong(CONTAINER_MS, USUAL_CONTAINER_MS));
                String digest = System.getProperty(SUPER_DIGEST);
                String cell = Host.ask("cell", all.size(), containerMs, "", digest == null ? "" : "digest:" + digest);
                for (int i = 0; i < all.size(); i++) {
                    BY_DIRECTORY.put(all.get(i).getDataDirectory(), new Replica(cell, i + 1));
                }
            }
            return BY_DIRECTORY.get(spec.getDataDirectory());
        }
    }

    public synchronized void kill() {
        if (isRunning) {
            isRunning = false;
            Replica replica = replica();
            Host.ask("kill", replica.cell(), replica.id());
        }
    }

    /** A ZooKeeper that stops hands nothing over either. */
    public void stop() {
        kill();
    }

    public synchronized void restart() {
        kill();
        start();
    }

    @Override
    public synchronized void close() throws IOException {
        kill();
        ensemble.close();
        if (spec.deleteDataDirectoryOnClose()) {
            synchronized (BY_DIRECTORY) {
                Replica gone = BY_DIRECTORY.remove(spec.getDataDirectory());
                if (gone != null
                        && BY_DIRECTORY.values().stream()
                                .noneMatch(other -> other.cell().equals(gone.cell()))) {
                    Host.ask("close", gone.cell());
                }
            }
            DirectoryUtils.deleteRecursively(spec.getDataDirectory());
        }
    }
}
