package io.lockservice.client.springcloud;

import io.lockservice.CellException;
import io.lockservice.client.registry.NameRegistry;
import io.lockservice.client.registry.Service;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Blocking service discovery for Spring Cloud, from the cache that a {@link NameRegistry} keeps up to date. Only the first
 * call for a name queries the cell and waits. Later calls are lookups in memory, which never wait or fail, even while the
 * cell is unreachable.
 *
 * <p>An empty result always means that the service has no instances. A call that needs an answer from the cell and cannot get one throws:
 *
 * <ul>
 *   <li>{@link CellException} if the query fails or times out.
 *   <li>{@code IllegalStateException} if the caller is on an event loop, which must not block. {@link #getInstances} still starts the
 *       query, so that a later call finds the result in the cache.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class LockServiceDiscoveryClient implements DiscoveryClient {
    private static final long DEFAULT_WAIT_MS = 5_000;

    private final NameRegistry registry;
    private final BoundedWait wait;
    private final int order;
    private final InstanceSelection selection;

    private LockServiceDiscoveryClient(
            NameRegistry registry, BoundedWait wait, int order, InstanceSelection selection) {
        this.registry = registry;
        this.wait = wait;
        this.order = order;
        this.selection = selection;
    }

    /**
     * Creates a client that waits at most 5 s and has Spring's default order. The caller remains responsible for
     * closing the registry.
     */
    public static LockServiceDiscoveryClient of(NameRegistry registry) {
        return of(registry, DEFAULT_WAIT_MS, DEFAULT_ORDER);
    }

    /**
     * Creates a client.
     *
     * @param waitMs how long a call that queries the cell waits, at least 1
     * @param order the position among several discovery clients; the smallest comes first
     */
    public static LockServiceDiscoveryClient of(NameRegistry registry, long waitMs, int order) {
        return new LockServiceDiscoveryClient(
                registry, new BoundedWait(registry, waitMs), order, InstanceSelection.ALL);
    }

    /** Returns a copy that finds only the instances that have all the tags which {@code tagsByService} returns for the service's name. */
    public LockServiceDiscoveryClient withTags(Function<String, List<String>> tagsByService) {
        return new LockServiceDiscoveryClient(registry, wait, order, new InstanceSelection(tagsByService));
    }

    @Override
    public String description() {
        return "lockservice";
    }

    /**
     * Returns the instances of the service, or an empty list if it has none.
     *
     * @throws IllegalArgumentException if {@code serviceId} is not a valid service name
     */
    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        Future<Service> known = registry.resolve(serviceId);
        Service service = known.succeeded()
                ? known.result()
                : wait.result(() -> registry.resolve(serviceId), "who offers " + serviceId);
        return selection.from(service);
    }

    /** Returns the sorted names of all services that have instances. Queries the cell on every call. */
    @Override
    public List<String> getServices() {
        return wait.result(registry::names, "which services exist");
    }

    /** Queries the cell, and throws if that fails. */
    @Override
    public void probe() {
        getServices();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
