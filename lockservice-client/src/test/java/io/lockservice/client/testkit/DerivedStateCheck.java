package io.lockservice.client.testkit;

import io.lockservice.client.LockServiceClient;
import io.lockservice.client.node.CachedNodes;
import io.lockservice.client.registry.CachedServices;
import io.lockservice.derived.Copy;
import io.lockservice.derived.DerivedState;
import io.lockservice.derived.ReplicaProbe;
import io.lockservice.server.ReplicaServer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs {@link DerivedState} for each {@link LockServiceCell} in the tests of this module. The checker has no certificate for a secured cell. */
public final class DerivedStateCheck implements CellCheck {
    @Override
    public void check(List<ReplicaServer> replicas, List<LockServiceClient> clients) {
        replicas.stream()
                .filter(each -> each.status().ready() && each.url().startsWith("http:"))
                .forEach(each -> DerivedState.check(
                        probe(each), () -> each.status().leader() == each.id() ? copies(clients) : List.of()));
    }

    static ReplicaProbe probe(ReplicaServer replica) {
        return new ReplicaProbe(replica.url(), replica.dnsPort(), null);
    }

    static List<Copy> copies(List<LockServiceClient> clients) {
        return IntStream.range(0, clients.size())
                .boxed()
                .flatMap(i -> Stream.concat(
                        CachedServices.of(clients.get(i), "client " + i),
                        CachedNodes.of(clients.get(i), "client " + i)))
                .toList();
    }
}
