package io.lockservice.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/** ZooKeeper's own client, and what it hears. */
final class Listening implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final ZooKeeper client;

    Listening(String[] servers) throws IOException {
        this(servers, new ZKClientConfig());
    }

    Listening(String[] servers, ZKClientConfig config) throws IOException {
        client = new ZooKeeper(
                String.join(",", servers),
                TIMEOUT_MS,
                event -> heard.add(
                        event.getPath() == null ? event.getState().name() : event.getType() + " " + event.getPath()),
                config);
    }

    ZooKeeper client() {
        return client;
    }

    /** Waits for an event, such as {@code Expired} or {@code NodeDeleted /a}, and returns those before it. */
    List<String> await(String event) throws InterruptedException {
        List<String> before = new ArrayList<>();
        while (true) {
            String next = Objects.requireNonNull(heard.poll(1, TimeUnit.MINUTES), event);
            if (next.equals(event)) {
                return before;
            }
            before.add(next);
        }
    }

    /** Waits until the client has a connection on which the cell answers. */
    void awaitAnswer() throws InterruptedException, KeeperException {
        try {
            client.sync("/");
        } catch (KeeperException.ConnectionLossException lost) {
            await("SyncConnected");
            awaitAnswer();
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
