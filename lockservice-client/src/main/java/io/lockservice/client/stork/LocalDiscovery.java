package io.lockservice.client.stork;

import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the instances of a service in the cache that a registry keeps up to date. Only the first call queries the cell.
 */
final class LocalDiscovery implements ServiceDiscovery {
    /** Source of Stork's instance numbers, which must be unique within a Stork. Stork's own libraries count from 0. */
    private static final AtomicLong NUMBERS = new AtomicLong(1L << 52);

    private final NameRegistry registry;
    private final String name;
    private final List<String> tags;
    private final boolean secure;
    private volatile Seen seen = new Seen(List.of(), List.of());
    private Map<Place, Long> numbers = Map.of();

    /**
     * The instances last read from the registry, and the list made of them for Stork. Reused until the
     * instances change.
     */
    private record Seen(List<io.lockservice.client.registry.ServiceInstance> of, List<ServiceInstance> told) {}

    /**
     * Load balancers identify an instance by its number. It keeps the number as long as its id and address
     * stay the same.
     */
    private record Place(String id, String hostAndPort) {}

    /** Selects the instances that have all {@code tags}. */
    LocalDiscovery(NameRegistry registry, String name, List<String> tags, boolean secure) {
        this.registry = registry;
        this.name = name;
        this.tags = tags;
        this.secure = secure;
    }

    @Override
    public Uni<List<ServiceInstance>> getServiceInstances() {
        return Uni.createFrom().deferred(() -> {
            Future<Service> known = registry.resolve(name);
            return known.succeeded()
                    ? Uni.createFrom().item(told(known.result()))
                    : answer(registry, known).map(this::told);
        });
    }

    /**
     * Converts a future. Without a Vert.x context, the result moves from the client's own thread to Mutiny's default
     * executor, because slow subscribers would delay keep-alives. Another thread calls that executor, which may block.
     */
    static <T> Uni<T> answer(NameRegistry registry, Future<T> future) {
        Uni<T> answer = Uni.createFrom().completionStage(future.toCompletionStage());
        return Vertx.currentContext() == null
                ? answer.emitOn(registry.client().loop()::offload).emitOn(Infrastructure.getDefaultExecutor())
                : answer;
    }

    private List<ServiceInstance> told(Service service) {
        List<io.lockservice.client.registry.ServiceInstance> now = service.instancesWithTags(tags);
        Seen last = seen;
        return last.of().equals(now) ? last.told() : tell(now);
    }

    private synchronized List<ServiceInstance> tell(List<io.lockservice.client.registry.ServiceInstance> now) {
        Map<Place, Long> next = new HashMap<>();
        List<ServiceInstance> told = new ArrayList<>();
        for (io.lockservice.client.registry.ServiceInstance each : now) {
            Place place = new Place(each.id(), each.hostAndPort());
            Long number = numbers.get(place);
            long kept = number == null ? NUMBERS.getAndIncrement() : number;
            next.put(place, kept);
            told.add(new FoundInstance(kept, each.instance(), secure));
        }
        numbers = next;
        Seen fresh = new Seen(now, List.copyOf(told));
        seen = fresh;
        return fresh.told();
    }
}
