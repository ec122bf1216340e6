package io.lockservice.example.tests;

import static io.lockservice.process.Waiting.result;
import static io.lockservice.process.Waiting.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockservice.client.Operation;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.lockservice.client.registry.ServiceInstance;
import io.lockservice.client.registry.ServiceListener;
import io.lockservice.client.testkit.LockServiceCell;
import io.lockservice.process.RunningProgram;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.SrvRecord;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs the programs as the README does: one process each, from the jar, with a cell that answers DNS. */
class ShopIT extends ExampleFixture {
    private static final int SOME = 20;

    /** No lease ends on a busy machine. The test ends the session of a killed instance itself. */
    private static final String LEASE_MS = "600000";

    private final NameRegistry registry = NameRegistry.of(cell.client(), "test");
    private final Vertx vertx = Vertx.vertx();

    ShopIT() {
        environment.put("SHOP_DNS", String.join(",", cell.dnsServers()));
        environment.put("SHOP_DOMAIN", "service.test.ls");
        environment.put("SHOP_LEASE_MS", LEASE_MS);
    }

    @AfterEach
    void closeVertx() {
        LockServiceCell.await(vertx.close());
    }

    private RunningProgram run(String... arguments) throws IOException {
        return example("shop", arguments);
    }

    @Test
    void callsMoveToOtherInstancesIfOneIsKilledOrStopped() throws Exception {
        run("stock", "a");
        RunningProgram first = run("prices", "a");
        RunningProgram second = run("prices", "b");
        run("storefront", "a");
        awaitFound("stock", "a");
        String ofFirst = awaitFound("prices", "a", "b").stream()
                .filter(each -> each.id().equals("a"))
                .findFirst()
                .orElseThrow()
                .session();
        String tea = "http://" + awaitFound("storefront", "a").get(0).hostAndPort() + "/items/tea";
        try (Shopper byName = Shopper.begin(tea);
                Shopper byDns = Shopper.begin(tea + "?by=dns")) {
            byName.awaitPricesOf("prices/a", "prices/b");
            byDns.awaitPricesOf("prices/a", "prices/b");

            first.kill();
            assertEquals(Set.of("prices/b"), byName.pricesOfNext(SOME));
            assertEquals(Set.of("prices/b"), byDns.pricesOfNext(SOME));
            LockServiceCell.await(cell.client().execute(Operation.delete("/v1/sessions/" + ofFirst)));
            awaitFound("prices", "b");
            awaitInDns("b.prices.service.test.ls");

            // It starts again with the same id at another port, and is found at once.
            run("prices", "a");
            awaitFound("prices", "a", "b");
            byName.awaitPricesOf("prices/a", "prices/b");
            byDns.awaitPricesOf("prices/a", "prices/b");

            // An instance that stops normally deregisters at once, without waiting for its lease.
            second.signal("TERM");
            assertEquals(143, second.exitStatus());
            assertEquals(List.of("a"), registeredNow("prices"));
            assertEquals(Set.of("prices/a"), byName.pricesOfNext(SOME));
            assertEquals(Set.of("prices/a"), byDns.pricesOfNext(SOME));

            assertEquals(List.of(), byName.failures());
            assertEquals(List.of(), byDns.failures());
        }
    }

    @Test
    void anInvalidCommandLineIsRefused() throws Exception {
        assertEquals(2, run("prices").exitStatus());
        assertEquals(1, run("prices", "a", "192.0.2.1:1").exitStatus());
    }

    /** Waits until exactly these instances are found by name. */
    private List<ServiceInstance> awaitFound(String name, String... ids) throws Exception {
        CompletableFuture<List<ServiceInstance>> found = new CompletableFuture<>();
        ServiceListener listener = change -> {
            if (ids(change.instances()).equals(Set.of(ids))) {
                found.complete(change.instances());
            }
        };
        Service service = LockServiceCell.await(registry.resolve(name));
        service.addListener(listener);
        try {
            return found.get(30, TimeUnit.SECONDS);
        } finally {
            service.removeListener(listener);
        }
    }

    private static Set<String> ids(List<ServiceInstance> instances) {
        return instances.stream().map(ServiceInstance::id).collect(Collectors.toSet());
    }

    /** The instances in the cell now, read without a cache. */
    private List<String> registeredNow(String name) {
        NameRegistry fresh = NameRegistry.of(cell.client(), "fresh");
        return LockServiceCell.await(fresh.resolve(name)).instances().stream()
                .map(ServiceInstance::id)
                .toList();
    }

    /** Queries all replicas until each reports this target alone. */
    private void awaitInDns(String target) {
        for (String server : cell.dnsServers()) {
            HostAndPort at = HostAndPort.parseAuthority(server, -1);
            DnsClient dns = vertx.createDnsClient(at.port(), at.host());
            until(
                    server + " names only " + target,
                    () -> result(dns.resolveSRV("_prices._tcp.service.test.ls")).stream()
                            .map(SrvRecord::target)
                            .toList(),
                    List.of(target)::equals);
        }
    }
}
