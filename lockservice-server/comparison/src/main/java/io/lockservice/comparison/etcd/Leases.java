package io.lockservice.comparison.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.Lease;
import io.lockservice.comparison.system.SessionGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Many leases of a few clients. */
record Leases(List<Client> clients, List<KeepAlive> leases) implements SessionGroup {
    static Leases open(IntFunction<Client> connect, int count, Duration length)
            throws ExecutionException, InterruptedException {
        List<Client> clients = IntStream.range(0, CLIENTS).mapToObj(connect).toList();
        return new Leases(
                clients,
                SessionGroup.open(count, i -> open(clients.get(i % CLIENTS).getLeaseClient(), length)));
    }

    private static CompletableFuture<KeepAlive> open(Lease client, Duration length) {
        return client.grant(length.toSeconds()).thenApply(granted -> {
            KeepAlive lease = new KeepAlive();
            client.keepAlive(granted.getID(), lease);
            return lease;
        });
    }

    @Override
    public int lost() {
        return (int) leases.stream().filter(KeepAlive::isLost).count();
    }

    /** The leases end by themselves. */
    @Override
    public void close() {
        clients.forEach(Client::close);
    }
}
