package io.lockservice.client.springcloud;

import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Reactive service discovery for Spring Cloud, from the cache that a {@link NameRegistry} keeps up to date. Never blocks, so it can be used
 * on any thread. Each subscription gets the instances known at that time. Only the first subscription to a service queries the cell. If
 * that query fails, so does the subscription.
 *
 * <p>Cached instances are emitted on the subscriber's thread. The result of a query is emitted on Reactor's parallel scheduler.
 */
public final class LockServiceReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final NameRegistry registry;
    private final int order;
    private final InstanceSelection selection;

    private LockServiceReactiveDiscoveryClient(NameRegistry registry, int order, InstanceSelection selection) {
        this.registry = registry;
        this.order = order;
        this.selection = selection;
    }

    /** Creates a client with Spring's default order. The caller remains responsible for closing the registry. */
    public static LockServiceReactiveDiscoveryClient of(NameRegistry registry) {
        return of(registry, DEFAULT_ORDER);
    }

    /** Creates a client with the given order. If there are several discovery clients, Spring asks the one with the lowest order first. */
    public static LockServiceReactiveDiscoveryClient of(NameRegistry registry, int order) {
        return new LockServiceReactiveDiscoveryClient(registry, order, InstanceSelection.ALL);
    }

    /** Returns a copy that finds only the instances that have all the tags which {@code tagsByService} returns for the service's name. */
    public LockServiceReactiveDiscoveryClient withTags(Function<String, List<String>> tagsByService) {
        return new LockServiceReactiveDiscoveryClient(registry, order, new InstanceSelection(tagsByService));
    }

    @Override
    public String description() {
        return "lockservice, reactive";
    }

    /**
     * Emits the instances of the service. Fails with an {@link IllegalArgumentException} if {@code serviceId} is not a
     * valid service name.
     */
    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Flux.defer(() -> {
            Future<Service> known = registry.resolve(serviceId);
            Mono<Service> service =
                    known.succeeded() ? Mono.just(known.result()) : queryCell(() -> registry.resolve(serviceId));
            return service.flatMapIterable(selection::from);
        });
    }

    /** Emits the sorted names of all services that have instances. Queries the cell on every subscription. */
    @Override
    public Flux<String> getServices() {
        return Flux.defer(() -> queryCell(registry::names).flatMapIterable(names -> names));
    }

    @Override
    public int getOrder() {
        return order;
    }

    /**
     * Queries the cell and emits the result on Reactor's parallel scheduler. A worker thread hands the result to the scheduler, because a
     * blocking scheduler or a slow subscriber must not stall the client's event loop, which sends the keep-alives.
     */
    private <T> Mono<T> queryCell(Supplier<Future<T>> query) {
        return Mono.fromCompletionStage(() -> query.get().toCompletionStage())
                .publishOn(Schedulers.fromExecutor(registry.client().loop()::offload))
                .publishOn(Schedulers.parallel());
    }
}
