package io.lockservice.client.registry;

import static io.lockservice.process.Waiting.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockservice.client.ClientOptions;
import io.lockservice.client.LockServiceClient;
import io.lockservice.client.SessionOptions;
import io.lockservice.client.cell.CellTest;
import io.lockservice.client.testkit.LockServiceTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change of a large service costs what it changes. Counts the bytes on the watchers' connections. */
@Tag("slow")
@LockServiceTest
class ManyWatchersTest extends CellTest {
    private static final int INSTANCES = 3_000;
    private static final int WATCHERS = 100;
    private static final int CHANGES = 50;

    private final AtomicLong received = new AtomicLong();

    @Test
    @Timeout(300)
    void watchersGetOnlyWhatHasChanged() throws Exception {
        List<Registration> instances = registered();
        Vertx vertx = Vertx.vertx();
        List<LockServiceClient> clients = new ArrayList<>();
        try {
            List<String> proxies = List.of(cell.urls()).stream()
                    .map(url -> countingProxy(vertx, URI.create(url)))
                    .toList();
            List<Service> copies = new ArrayList<>();
            Semaphore told = new Semaphore(0);
            for (int i = 0; i < WATCHERS; i++) {
                LockServiceClient client = LockServiceClient.connect(ClientOptions.of(proxies.get(i % proxies.size()))
                        .followLeader(false)
                        .vertx(vertx));
                clients.add(client);
                Service copy = result(NameRegistry.of(client, "watcher").resolve("web"));
                copy.addListener(change -> told.release());
                copies.add(copy);
            }
            assertTrue(told.tryAcquire(WATCHERS, 60, TimeUnit.SECONDS));
            long firstLists = received.getAndSet(0);
            for (int i = 0; i < CHANGES; i++) {
                Registration one = instances.get(i);
                result(
                        i % 5 == 0
                                ? one.report(Health.down("broken"))
                                : one.update(instance(i).withWeight(2)));
                // So no answer combines two changes.
                assertTrue(told.tryAcquire(WATCHERS, 60, TimeUnit.SECONDS));
            }
            long bytes = received.get();
            System.out.printf("the first lists took %,d bytes, and the changes %,d bytes%n", firstLists, bytes);
            assertTrue(bytes < 5_000_000, bytes + " bytes");
            List<ServiceInstance> whole =
                    result(NameRegistry.of(client(), "look").resolve("web")).instances();
            assertEquals(INSTANCES - CHANGES / 5, whole.size());
            copies.forEach(copy -> assertTrue(whole.equals(copy.instances())));
        } finally {
            clients.forEach(LockServiceClient::close);
            result(vertx.close());
        }
    }

    private List<Registration> registered() {
        NameRegistry registry =
                NameRegistry.of(client(), SessionOptions.named("web").withLeaseMs(60_000), 1);
        List<Registration> all = new ArrayList<>();
        while (all.size() < INSTANCES) {
            List<Future<Void>> some = new ArrayList<>();
            while (some.size() < 100) {
                Registration one = registry.register("web", "web-" + all.size(), instance(all.size()));
                all.add(one);
                some.add(one.registered());
            }
            result(Future.all(some));
        }
        return all;
    }

    private static Instance instance(int number) {
        return Instance.at("10.0." + number / 250 + "." + number % 250, 8_080).withTags("blue");
    }

    private String countingProxy(Vertx vertx, URI replica) {
        NetClient connector = vertx.createNetClient();
        return "http://127.0.0.1:"
                + result(vertx.createNetServer()
                                .connectHandler(watcher -> {
                                    watcher.pause();
                                    connector
                                            .connect(replica.getPort(), replica.getHost())
                                            .onSuccess(server -> {
                                                server.handler(bytes -> {
                                                    received.addAndGet(bytes.length());
                                                    watcher.write(bytes);
                                                });
                                                server.closeHandler(closed -> watcher.close());
                                                watcher.pipeTo(server);
                                            });
                                })
                                .listen(0, "127.0.0.1"))
                        .actualPort();
    }
}
