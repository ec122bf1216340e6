package io.lockservice.testkit.isolated;

import io.lockservice.LockService;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.service.LockServices;
import io.lockservice.client.service.ServiceParts;
import io.lockservice.client.testkit.ClientNetwork;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.spi.Setting;
import io.lockservice.testkit.TestCell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Forwards to the session API's test kit. */
public final class IsolatedCell implements TestCell {
    private final LockServiceCell cell;
    private final boolean lastsUntilExit;
    private final Map<String, LockService> services = new HashMap<>();

    /** Starts the cell. */
    public IsolatedCell(
            int replicas, Duration leaderLease, boolean isSecured, Map<String, Long> settings, boolean lastsUntilExit) {
        LockServiceCell.Builder builder = LockServiceCell.builder()
                .replicas(replicas)
                .leaderLeaseMs(leaderLease.toMillis())
                .secured(isSecured);
        settings.forEach(builder::setting);
        this.cell = builder.start();
        this.lastsUntilExit = lastsUntilExit;
        if (lastsUntilExit) {
            cell.deleteDataAtExit();
        }
    }

    @Override
    public LockService client(String name) {
        return client(name, Duration.ofMillis(SessionOptions.named(name).leaseMs()));
    }

    @Override
    public LockService client(String name, Duration lease) {
        LockService known = services.get(name);
        if (known != null && ServiceParts.of(known).orElseThrow().isClosed()) {
            services.remove(name);
        }
        return services.computeIfAbsent(name, _ -> {
            SessionOptions sessions = SessionOptions.named(name).withLeaseMs(lease.toMillis());
            LockServiceClient client = cell.client(name);
            // The threads for listeners take this loader. The kit restores the caller's afterwards.
            Thread.currentThread().setContextClassLoader(TestCell.class.getClassLoader());
            return LockServices.over(
                    client,
                    sessions,
                    System.getProperty(Setting.BASE_DIRECTORY.property(), ""),
                    Boolean.getBoolean(Setting.START_IN_BACKGROUND.property()));
        });
    }

    @Override
    public Map<String, String> properties(String name) {
        ClientNetwork network = cell.network(name);
        // An empty value hides a variable that belongs to a real cell.
        Map<String, String> properties = new HashMap<>();
        for (Setting each : Setting.values()) {
            if (!each.variable().isEmpty()) {
                properties.put(each.property(), "");
            }
        }
        properties.put(Setting.URLS.property(), String.join(",", network.urls()));
        // The replicas' own addresses would bypass the network.
        properties.put(Setting.DISCOVER_REPLICAS.property(), "false");
        List<Setting> kinds = List.of(Setting.AUTHORITY, Setting.CERTIFICATE, Setting.KEY);
        List<Path> files = network.identityFiles();
        for (int i = 0; i < files.size(); i++) {
            properties.put(kinds.get(i).property(), files.get(i).toString());
        }
        return Map.copyOf(properties);
    }

    @Override
    public List<String> urls() {
        return List.of(cell.urls());
    }

    @Override
    public void partition(String name, int... replicas) {
        cell.network(name).partition(replicas);
    }

    @Override
    public void delay(String name, Duration delay, int... replicas) {
        cell.network(name).delay(delay, replicas);
    }

    @Override
    public void cut(String name, int... replicas) {
        cell.network(name).cut(replicas);
    }

    @Override
    public void heal(String name) {
        cell.network(name).heal();
    }

    @Override
    public void pause(String name, Duration atMost) {
        cell.pause(name, atMost);
    }

    @Override
    public void pause(int replica, Duration atMost) {
        cell.pause(replica, atMost);
    }

    @Override
    public void resume(String name) {
        cell.resume(name);
    }

    @Override
    public void expire(String name) {
        cell.expire(name);
    }

    @Override
    public int leader() {
        return cell.leader();
    }

    @Override
    public int killLeader() {
        return cell.killLeader();
    }

    @Override
    public int stopLeader() {
        return cell.stopLeader();
    }

    @Override
    public int pauseLeader(Duration atMost) {
        return cell.pauseLeader(atMost);
    }

    @Override
    public int transferLeadership() {
        return cell.transferLeadership();
    }

    @Override
    public void kill(int replica) {
        cell.kill(replica);
    }

    @Override
    public void stop(int replica) {
        cell.stop(replica);
    }

    @Override
    public void restart(int replica) {
        cell.restart(replica);
    }

    @Override
    public void repair() {
        cell.repair();
    }

    @Override
    public void closeClients() {
        services.forEach((name, service) -> {
            // The application may use the same network, and would lose it.
            if (name.equals(APPLICATION)) {
                service.close();
            } else {
                cell.close(cell.client(name));
            }
        });
        services.clear();
    }

    @Override
    public void close() {
        if (lastsUntilExit) {
            throw new IllegalStateException(
                    "other tests use the shared cell too; for a cell to close, call TestCell.start()");
        }
        cell.close();
    }
}
