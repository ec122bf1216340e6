package io.lockservice.comparison.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.WatchOption;
import io.lockservice.comparison.system.Client;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A program that uses etcd. */
final class EtcdClient implements Client {
    private static final long GOODBYE_SECONDS = 3;

    private final io.etcd.jetcd.Client client;
    private volatile long lease;
    private final Map<String, ByteSequence> held = new ConcurrentHashMap<>();

    EtcdClient(io.etcd.jetcd.Client client) throws ExecutionException, InterruptedException {
        this.client = client;
        openSession();
    }

    private void openSession() throws ExecutionException, InterruptedException {
        lease = client.getLeaseClient().grant(LEASE_SECONDS).get().getID();
        client.getLeaseClient().keepAlive(lease, new KeepAlive());
    }

    @Override
    public void lock(String name) throws ExecutionException, InterruptedException {
        try {
            held.put(name, client.getLockClient().lock(key(name), lease).get().getKey());
        } catch (ExecutionException failure) {
            if (String.valueOf(failure.getMessage()).contains("lease not found")) {
                // The client could not reach the servers for so long that its session has ended.
                openSession();
            }
            throw failure;
        }
    }

    @Override
    public void unlock(String name) throws ExecutionException, InterruptedException {
        ByteSequence key = held.remove(name);
        if (key != null) {
            client.getLockClient().unlock(key).get();
        }
    }

    @Override
    public CompletionStage<?> create(String file, byte[] content) {
        return write(file, content);
    }

    @Override
    public CompletionStage<?> write(String file, byte[] content) {
        return client.getKVClient().put(key(file), ByteSequence.from(content));
    }

    @Override
    public CompletionStage<?> read(String file) {
        return client.getKVClient().get(key(file));
    }

    @Override
    public void watch(String file, Runnable told) throws ExecutionException, InterruptedException {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        WatchOption options = WatchOption.builder().withCreateNotify(true).build();
        client.getWatchClient().watch(key(file), options, response -> {
            begun.complete(true);
            response.getEvents().forEach(_ -> told.run());
        });
        // Otherwise it could miss the next write.
        begun.get();
    }

    @Override
    public void campaign(String election) throws ExecutionException, InterruptedException {
        client.getElectionClient()
                .campaign(key(election), lease, key("candidate"))
                .get();
    }

    @Override
    public void close() {
        try {
            client.getLeaseClient().revoke(lease).get(GOODBYE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException unanswered) {
            // The lease ends by itself.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }

    private static ByteSequence key(String name) {
        return ByteSequence.from(name, StandardCharsets.UTF_8);
    }
}
