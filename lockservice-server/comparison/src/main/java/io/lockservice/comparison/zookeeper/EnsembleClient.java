package io.lockservice.comparison.zookeeper;

import io.lockservice.comparison.system.Certificates;
import io.lockservice.comparison.system.Client;
import io.lockservice.comparison.system.Ports;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** A program that uses ZooKeeper: Curator for recipes, and ZooKeeper's own client for the rest, over the same connection. */
final class EnsembleClient implements Client {
    private static final int CONNECT_SECONDS = 60;
    private static final int RETRIES = 100;
    private static final int PAUSE_MS = 50;

    private final CuratorFramework curator;
    private final ZooKeeper zookeeper;
    private final Map<String, InterProcessMutex> locks = new ConcurrentHashMap<>();

    EnsembleClient(List<Integer> ports, int number, @Nullable Certificates tls) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        if (tls != null) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty(
                    "zookeeper.ssl.keyStore.location",
                    tls.keyAndCertificate(Certificates.CLIENT).toString());
            config.setProperty(
                    "zookeeper.ssl.trustStore.location", tls.authority().toString());
        }
        String servers = String.join(",", Ports.addresses(ports, number));
        curator = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .sessionTimeoutMs((int) TimeUnit.SECONDS.toMillis(LEASE_SECONDS))
                .connectionTimeoutMs((int) TimeUnit.SECONDS.toMillis(CONNECT_SECONDS))
                .retryPolicy(new RetryNTimes(RETRIES, PAUSE_MS))
                .zkClientConfig(config)
                .ensembleTracker(false)
                .build();
        curator.start();
        if (!curator.blockUntilConnected(CONNECT_SECONDS, TimeUnit.SECONDS)) {
            curator.close();
            throw new IOException("ZooKeeper does not answer at " + servers);
        }
        zookeeper = curator.getZookeeperClient().getZooKeeper();
    }

    @Override
    public void lock(String name) throws Exception {
        locks.computeIfAbsent(name, key -> new InterProcessMutex(curator, "/locks/" + key))
                .acquire();
    }

    @Override
    public void unlock(String name) throws Exception {
        InterProcessMutex lock = locks.get(name);
        if (lock != null) {
            lock.release();
        }
    }

    @Override
    public CompletionStage<?> create(String file, byte[] content) {
        return create("/" + file, content, CreateMode.PERSISTENT);
    }

    @Override
    public CompletionStage<?> write(String file, byte[] content) {
        Answer<Stat> answer = new Answer<>();
        zookeeper.setData("/" + file, content, -1, (status, path, _, stat) -> answer.arrived(status, path, stat), null);
        return answer.future;
    }

    /** ZooKeeper answers reads from any server. To see all earlier writes, the server must first catch up with the leader. */
    @Override
    public CompletionStage<?> read(String file) {
        zookeeper.sync("/" + file, (_, _, _) -> {}, null);
        return content("/" + file);
    }

    @Override
    public void watch(String file, Runnable told) throws KeeperException, InterruptedException {
        zookeeper.addWatch(
                "/" + file,
                event -> {
                    if (event.getType() == Watcher.Event.EventType.NodeDataChanged) {
                        var _ = content(event.getPath()).thenRun(told);
                    }
                },
                AddWatchMode.PERSISTENT);
    }

    @Override
    public void campaign(String election) throws Exception {
        LeaderLatch latch = new LeaderLatch(curator, "/elections/" + election);
        latch.start();
        latch.await();
    }

    private CompletableFuture<?> create(String path, byte[] content, CreateMode mode) {
        Answer<String> answer = new Answer<>();
        zookeeper.create(
                path,
                content,
                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                mode,
                (status, asked, _, name) -> answer.arrived(status, asked, name),
                null);
        return answer.future;
    }

    private CompletableFuture<?> content(String path) {
        Answer<byte[]> answer = new Answer<>();
        zookeeper.getData(path, false, (status, asked, _, content, _) -> answer.arrived(status, asked, content), null);
        return answer.future;
    }

    @Override
    public void close() {
        curator.close();
    }

    /** Turns a callback of ZooKeeper into a future. */
    private static final class Answer<T> {
        private final CompletableFuture<T> future = new CompletableFuture<>();

        /** @param result null if the status is not OK */
        void arrived(int status, String path, T result) {
            if (status == KeeperException.Code.OK.intValue()) {
                future.complete(result);
            } else {
                future.completeExceptionally(KeeperException.create(KeeperException.Code.get(status), path));
            }
        }
    }
}
